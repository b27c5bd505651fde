// The hooks that a recovery would run.
import { useResource } from '../resource.ts';
import { Loaded } from './page_parts.tsx';

// Source: docs/how-to/hooks.md.
const moments: Partial<Record<string, string>> = {
  OnFailureDetectionProcesses: 'First, unless it has run for this failure',
  PreFailoverProcesses: 'Before anything is changed',
  PostUnsuccessfulFailoverProcesses: 'If the recovery fails',
};

export function HooksPreview({ failed }: { failed: 'master' | 'intermediate-master' }) {
  const hooks = useResource('/hooks');
  const leftOut = failed === 'master' ? 'PostIntermediateMasterFailoverProcesses' : 'PostMasterFailoverProcesses';
  return (
    <Loaded from={hooks}>
      {(all) => {
        const lists = all.filter(({ list }) => list !== leftOut);
        if (lists.length === 0) return <p class="quiet">No hook will run.</p>;
        return (
          <ul class="hooks" aria-label="Hooks that will run">
            {lists.map(({ list, programs }) => (
              <li key={list} title={list}>
                {moments[list] ?? 'Afterwards'}: <code>{programs.map((program) => program || '(a shell command)').join(', ')}</code>
              </li>
            ))}
          </ul>
        );
      }}
    </Loaded>
  );
}
