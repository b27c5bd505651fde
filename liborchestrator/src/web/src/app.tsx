// The frame around all pages.
import { useLayoutEffect } from 'preact/hooks';
import type { Page } from './address.ts';
import { connection } from './changes.ts';
import { hiddenHostText } from './display.ts';
import { needsAttention } from './health.ts';
import { page } from './navigation.ts';
import { AuditPage } from './pages/audit.tsx';
import { ClusterPage } from './pages/cluster.tsx';
import { ClustersPage, WallPage } from './pages/clusters.tsx';
import { DiscoverPage } from './pages/discover.tsx';
import { AgentsPage, UnknownPage } from './pages/elsewhere.tsx';
import { FailuresPage } from './pages/failures.tsx';
import { GroupPage } from './pages/group.tsx';
import { HelpPage } from './pages/help.tsx';
import { HistoryPage } from './pages/history.tsx';
import { LoginPage } from './pages/login.tsx';
import { RecoveryListPage } from './pages/recovery_lists.tsx';
import { RecoveryPage } from './pages/recovery.tsx';
import { StatusPage } from './pages/status.tsx';
import { StoresPage } from './pages/stores.tsx';
import { CallerContext, LatestOutcome } from './parts/action_form.tsx';
import { shownDialog } from './parts/dialog.tsx';
import { Message } from './parts/page_parts.tsx';
import { Palette } from './parts/palette.tsx';
import { Symbol } from './parts/symbol.tsx';
import { useResource } from './resource.ts';
import { sections } from './sections.ts';
import { isPaletteOpen } from './shortcuts.ts';
import { clock, zone } from './text.ts';
import { switchTheme, theme } from './theme.ts';
import { HealthContext, useHealth } from './use_health.ts';

function Content({ at }: { at: Page }) {
  switch (at.name) {
    case 'clusters':
      return <ClustersPage search={at.search} />;
    case 'cluster':
      return <ClusterPage key={JSON.stringify(at)} at={at} />;
    case 'history':
      return <HistoryPage key={at.hint} hint={at.hint} />;
    case 'failures':
      return <FailuresPage />;
    case 'detections':
    case 'recoveries':
      return <RecoveryListPage kind={at.name} listing={at} />;
    case 'recovery':
      return <RecoveryPage filter={at.filter} />;
    case 'audit':
      return <AuditPage listing={at} />;
    case 'stores':
      return <StoresPage />;
    case 'group':
      return <GroupPage />;
    case 'discover':
      return <DiscoverPage />;
    case 'status':
      return <StatusPage />;
    case 'login':
      return <LoginPage />;
    case 'wall':
      return <WallPage />;
    case 'help':
      return <HelpPage />;
    case 'agents':
      return <AgentsPage />;
    case 'unknown':
      return <UnknownPage />;
  }
}

function ConnectionState({ isBlind }: { isBlind: boolean }) {
  const state = connection.value;
  if (state.state === 'stale') {
    return (
      <span class="connection stale" role="alert">
        <Symbol level="warning" />
        Stale since {clock(state.since)} {zone(state.since)}
      </span>
    );
  }
  if (isBlind) return <span class="connection stale"><Symbol level="warning" />No current data</span>;
  return <span class="connection">{state.state === 'live' ? 'Live' : 'Connecting …'}</span>;
}

// "#main" alone would be relative to the page's base, another address.
function skipToContent(event: MouseEvent): void {
  event.preventDefault();
  document.getElementById('main')?.focus();
}

export function App() {
  const at = page.value;
  const health = useHealth();
  const failures = health.value?.filter(needsAttention).length ?? 0;
  const display = useResource('/display').value;
  useLayoutEffect(() => void (hiddenHostText.value = display?.hiddenHostText ?? ''), [display]);
  const caller = useResource('/caller').value;
  const automation = useResource('/automation').value;
  const dark = theme.value === 'dark';
  if (caller && !caller.mayRead) return <main id="main"><LoginPage /></main>;
  return (
    <CallerContext.Provider value={caller}>
      <a class="skip" href="#main" onClick={skipToContent}>Skip to the content</a>
      <header class="top">
        <a class="brand" href="clusters">orchestrator</a>
        <nav aria-label="Sections">
          {sections.map(({ address, title, pages }) => (
            <a key={address} href={address} aria-current={pages.includes(at.name) ? 'page' : undefined}>
              {title}
              {title === 'Failures' && failures > 0 && <span class="number">{failures}</span>}
            </a>
          ))}
        </nav>
        {caller && (caller.user || !caller.mayChange) && <a class="caller" href="login">{caller.mayChange ? caller.user : 'Read-only'}</a>}
        <ConnectionState isBlind={Boolean(health.error)} />
        <button type="button" class="secondary" aria-keyshortcuts="Control+K" title="Ctrl+K" onClick={() => (isPaletteOpen.value = true)}>Go to …</button>
        <button type="button" class="plain" onClick={switchTheme} aria-label={`Use the ${dark ? 'light' : 'dark'} theme`} title={`Use the ${dark ? 'light' : 'dark'} theme`}>
          {dark ? '☀' : '☾'}
        </button>
      </header>
      <main id="main" tabIndex={-1}>
        {health.error && <Message level="critical">{health.error}. <a href="group">Show the group</a></Message>}
        {automation === 'disabled' && <Message level="critical"><a href="status">Automatic recoveries are disabled for all clusters.</a></Message>}
        {display?.message && <Message level="notice">{display.message}</Message>}
        <HealthContext.Provider value={health}>
          <Content at={at} />
        </HealthContext.Provider>
        <LatestOutcome />
      </main>
      {shownDialog.value}
      {isPaletteOpen.value && <Palette />}
    </CallerContext.Provider>
  );
}
