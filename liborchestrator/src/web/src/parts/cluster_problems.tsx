// The problems of one cluster: failures that can be recovered as cards, the others as a short list.
import type { Health, Problem } from '../health.ts';
import { count, nameOf } from '../text.ts';
import { FindingCard } from './finding_card.tsx';
import { PlanList, ProblemList } from './problem_list.tsx';

const mostListed = 4;

export function ClusterProblems({ health: { cluster, problems, readiness } }: { health: Health }) {
  const isCard = (problem: Problem, at: number) => problem.kind === 'finding' && (problem.finding.IsActionableRecovery || (at === 0 && problem.level === 'critical'));
  const cards = problems.filter(isCard);
  const others = problems.filter((problem) => !cards.includes(problem));
  // In an outage every replica has a problem, and the tree must stay in view.
  const listed = cards.length > 0 ? 0 : mostListed;
  return (
    <>
      {cards.map((problem) => problem.kind === 'finding' && <FindingCard key={nameOf(problem.key)} finding={problem.finding} />)}
      <PlanList plan={readiness?.Health?.Plan ?? []} />
      {others.length > 0 && (
        <div class="panel">
          <ProblemList problems={others.slice(0, listed)} cluster={cluster} />
          {others.length > listed && (
            <details>
              <summary>{count(others.length - listed, 'more problem')}</summary>
              <ProblemList problems={others.slice(listed)} cluster={cluster} />
            </details>
          )}
        </div>
      )}
    </>
  );
}
