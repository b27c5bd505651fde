// Who the server takes the viewer for, what they may do, and how they get to do more.
import type { Caller } from '../api_types.ts';
import { reloadCaller } from '../changes.ts';
import { ActionForm } from '../parts/action_form.tsx';
import { Heading, Loaded, Tag } from '../parts/page_parts.tsx';
import { useResource } from '../resource.ts';

function TokenLogin({ onDone }: { onDone: () => void }) {
  return (
    <>
      <p>Get a token on the machine of any server, and use it at once:</p>
      <pre>orchestrator -c access-token -owner NAME</pre>
      <p>An API token works too. One with the role <code>viewer</code> gives a read-only login.</p>
      <ActionForm path="/login" label="Log in" onDone={onDone}>
        <label>
          Access token
          <input name="publicToken" type="password" autocomplete="one-time-code" required />
        </label>
      </ActionForm>
    </>
  );
}

function LoginOptions({ caller }: { caller: Caller }) {
  if (!caller.mayRead) return <TokenLogin onDone={() => location.reload()} />;
  if (caller.isServerReadOnly) return <p>Nobody may change anything: the server runs with <code>ReadOnly</code>.</p>;
  switch (caller.method) {
    case 'local':
    case 'token':
      if (caller.method === 'local' && caller.mayChange && !caller.user) return <p>Your browser runs on the server's host, as root or as the server's user.</p>;
      return caller.mayChange || caller.user ? <ActionForm path="/logout" label="Log out" onDone={reloadCaller} /> : <TokenLogin onDone={reloadCaller} />;
    case 'proxy':
      return <p>The proxy in front of this server logs you in. Those in <code>AuthOperatorGroups</code> or <code>AuthAdminGroups</code> may act if the proxy sends groups, and otherwise those in <code>PowerAuthUsers</code> or <code>PowerAuthGroups</code>.</p>;
    case 'basic':
    case 'multi':
      if (caller.mayChange) return <p>Your browser keeps the password until it is closed.</p>;
      return <p>Only <code>HTTPAuthUser</code> may act. <a href="switch-user" target="_self">Log in as that user</a></p>;
    case 'none':
    case 'oauth':
      return <p>Authentication is off, so audit entries have no user name. Set <code>AuthenticationMethod</code> to change that.</p>;
  }
}

export function LoginPage() {
  const found = useResource('/caller');
  return (
    <>
      <Heading title="Login" />
      <Loaded from={found}>
        {(caller) => (
          <section class="panel">
            <header>
              <h2>{caller.user ? `You are ${caller.user}` : 'You are anonymous'}</h2>
              <Tag level={caller.mayChange ? 'ok' : 'notice'}>{caller.mayChange ? 'may act' : caller.mayRead ? 'may only look' : 'must log in'}</Tag>
            </header>
            <LoginOptions caller={caller} />
          </section>
        )}
      </Loaded>
    </>
  );
}
