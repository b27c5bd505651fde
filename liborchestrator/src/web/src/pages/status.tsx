// The node that serves this page, and the switch of all automatic recoveries.
import { ActionForm, FoldedAction, Permitted } from '../parts/action_form.tsx';
import { Facts, Heading, Loaded, Tag, Time } from '../parts/page_parts.tsx';
import { useResource } from '../resource.ts';

export function StatusPage() {
  const status = useResource('/node');
  const automation = useResource('/automation');
  return (
    <>
      <Heading title="Status">
        <a href="about">Help and keys</a>
      </Heading>
      <Loaded from={status}>
        {(node) => (
          <section class="panel">
            <header>
              <h2>This node</h2>
              <Tag level={node.error ? 'critical' : 'ok'}>{node.error || 'healthy'}</Tag>
            </header>
            <Facts
              facts={[
                ['Host', node.hostname],
                ['Version', node.version],
                ['Started', <Time at={node.startedAt} />],
                ['Role', node.role],
                ['Leader', node.leaderUri || 'none'],
                ['State is kept in', node.backend],
              ]}
            />
          </section>
        )}
      </Loaded>
      <Loaded from={automation}>
        {(state) => (
          <section class="panel">
            <header>
              <h2>Automatic recoveries</h2>
              <Tag level={state === 'enabled' ? 'ok' : 'critical'}>{state}</Tag>
            </header>
            <Permitted>
              {state === 'enabled' ? (
                <FoldedAction title="Disable them" effect="No dead master is replaced. Old masters stay read-only." path="/automation/disable" label="Disable" confirm="all clusters" />
              ) : (
                <ActionForm path="/automation/enable" label="Enable them" />
              )}
            </Permitted>
          </section>
        )}
      </Loaded>
    </>
  );
}
