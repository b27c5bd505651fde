// The Raft group of servers: who leads, who keeps up, who belongs to it.
import { useState } from 'preact/hooks';
import type { GroupReport, Member } from '../api_types.ts';
import { ActionForm, FoldedAction, Permitted } from '../parts/action_form.tsx';
import { Empty, Heading, Loaded, Tag } from '../parts/page_parts.tsx';
import { Table } from '../parts/table.tsx';
import { useResource } from '../resource.ts';
import { count } from '../text.ts';

const isVoter = (member: Member): boolean => member.role !== 'learner';

function quorumOf(members: Member[]): string {
  const voters = members.filter(isVoter);
  return `${voters.filter((member) => member.isHeard).length} of ${count(voters.length, 'voter')} in contact; a quorum is ${Math.floor(voters.length / 2) + 1}`;
}

// A node joins by asking the group. Without certificates, the group must also admit its address.
function NewMember({ members }: { members: Member[] }) {
  const [typed, setTyped] = useState('');
  const address = typed.trim();
  const joined = members.find((member) => member.address === address);
  const settings = { RaftEnabled: true, RaftBind: address || 'HOST:PORT', RaftJoin: members.filter((member) => member !== joined).map((member) => member.address) };
  return (
    <details>
      <summary>Add a member</summary>
      <div class="action">
        <label>
          Its Raft address
          <input placeholder="host:10008" value={typed} onInput={(event) => setTyped(event.currentTarget.value)} />
        </label>
      </div>
      <p class="quiet">
        Start a server with these settings, no <code>RaftNodes</code> and an empty <code>RaftDataDir</code>, and admit it. It joins as a learner, gets the state, and becomes a voter.
      </p>
      <pre>{JSON.stringify(settings, null, 2)}</pre>
      <ActionForm path="/group/members/{addr}/add" values={{ addr: address }} label="Admit" isDisabled={!address || joined !== undefined} />
      <p role="status">{address && <Tag level={joined ? 'ok' : 'notice'}>{joined ? `${address} is a ${joined.role}` : `Waiting for ${address}`}</Tag>}</p>
    </details>
  );
}

function Changes({ members }: { members: Member[] }) {
  const others = members.filter((member) => member.role !== 'leader');
  return (
    <Permitted needsAdmin>
      {others.filter(isVoter).map(({ name }) => (
        <FoldedAction key={`lead ${name}`} title={`Transfer leadership to ${name}`} effect="It goes on with any recovery that runs." path="/group/members/{node}/lead" values={{ node: name }} label="Transfer" success={`${name} has been asked to lead`} />
      ))}
      {others.map((member) => (
        <FoldedAction
          key={`remove ${member.name}`}
          title={`Remove ${member.name}`}
          effect={`Afterwards: ${quorumOf(members.filter((each) => each !== member))}.`}
          path="/group/members/{addr}/remove"
          values={{ addr: member.address }}
          label="Remove"
          confirm={member.name}
        />
      ))}
      <NewMember members={members} />
    </Permitted>
  );
}

const titles: Record<GroupReport['Findings'][number]['Kind'], string> = {
  'no-leader': 'No leader',
  'second-group': 'Second group',
  'silent-member': 'Silent member',
  forwarding: 'Broken forwarding',
  'unlisted-voter': 'Voter not in RaftNodes',
  'not-a-member': 'Not a member',
  'low-space': 'Low on space',
  'no-quorum': 'Cannot write',
  'other-settings': 'Other settings',
  'login-refused': 'Login refused',
  'certificate-expiry': 'Certificate expires',
};

const sentence = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

// The node that serves the page answers this itself, so it is shown even when the leader cannot be reached.
function Report({ report }: { report: GroupReport }) {
  return (
    <>
      {report.Summary && <p>{sentence(report.Summary)}.</p>}
      {report.Findings.map(({ Kind, Severity, Address, Message, Remedy }) => {
        const level = Severity === 'error' ? 'critical' : 'warning';
        const [advice = '', command] = Remedy.split(/ (?=orchestrator(?:-client)? \S)/, 2);
        return (
          <article key={`${Kind} ${Address}`} class={`panel finding ${level}`}>
            <header>
              <h2>{titles[Kind]}</h2>
              <Tag level={level}>{Severity}</Tag>
            </header>
            <p>{Message}</p>
            <p class="quiet">
              {sentence(advice)} {command && <code>{Remedy.slice(advice.length + 1)}</code>}
            </p>
          </article>
        );
      })}
    </>
  );
}

export function GroupPage() {
  const report = useResource('/group/report');
  const members = useResource('/group/members');
  const hasLeader = !members.error && members.value?.some(({ role }) => role === 'leader') && !report.value?.Findings.some(({ Kind: kind }) => kind === 'no-leader');
  return (
    <>
      <Heading title="Group" />
      <Loaded from={report}>{(loaded) => <Report report={loaded} />}</Loaded>
      <Loaded from={members}>
        {(all) =>
          all.length === 0 ? (
            <Empty>
              This server is no member of a group: <code>RaftEnabled</code> is off, or it has not found the others yet. <a href="status">Status</a>
            </Empty>
          ) : (
            <>
              <Table
                rows={all}
                keyOf={(member) => member.name}
                columns={{
                  Member: (member) => member.name,
                  Address: (member) => <span class="host">{member.address}</span>,
                  Role: (member) => member.role,
                  Lag: (member) => (member.lag === null ? 'not known' : count(member.lag, 'entry', 'entries')),
                  State: (member) => <Tag level={member.isHeard ? 'ok' : 'critical'}>{member.isHeard ? 'in contact' : 'silent'}</Tag>,
                }}
              />
              <section class="panel">
                <h2>Change the group</h2>
                {hasLeader ? <Changes members={all} /> : <p>Only a leader can change the group. Start the missing members, or refound the group if most are lost for good.</p>}
              </section>
            </>
          )
        }
      </Loaded>
    </>
  );
}
