// Names for the types that `npm run types` generates from openapi.json.
import type { components, paths } from './openapi';

type Schemas = components['schemas'];
export type Annotation = Schemas['Annotation'];
export type AuditLine = Schemas['AuditLine'];
export type Caller = Schemas['Caller'];
export type Certificate = Schemas['Certificate'];
export type ClusterInfo = Schemas['ClusterInfo'];
export type ClusterOverview = Schemas['ClusterOverview'];
export type Explanation = Schemas['Explanation'];
export type Finding = Schemas['Finding'];
export type FormerMaster = Schemas['FormerMaster'];
export type HealthAction = Schemas['HealthAction'];
export type HealthProblem = Schemas['HealthProblem'];
export type Instance = Schemas['Instance'];
export type Key = Schemas['Key'];
export type GroupReport = Schemas['GroupReport'];
export type Member = Schemas['Member'];
export type MemberStatus = Schemas['MemberStatus'];
export type DrainAnswer = components['responses']['Drained']['content']['application/json'];
export type OperationAnswer = Schemas['OperationAnswer'];
export type OperationStep = Schemas['OperationStep'];
export type Problem = Schemas['Problem'];
export type Readiness = Schemas['Readiness'];
export type Recovery = Schemas['Recovery'];
export type RunningOperation = Schemas['RunningOperation'];
export type Step = Schemas['Step'];
export type Store = Schemas['Store'];
export type TopologyEvent = Schemas['TopologyEvent'];
export type Verdict = Schemas['Verdict'];
export type WhatIfOutcome = Schemas['WhatIfOutcome'];
export type Work = Schemas['Work'];

type PathsWith<Operation> = { [Path in keyof paths]: paths[Path] extends Operation ? Path : never }[keyof paths];
type JsonAnswer<Value> = { get: { responses: { 200: { content: { 'application/json': Value } } } } };

export type ReadPath = PathsWith<JsonAnswer<unknown>>;
export type ActionPath = PathsWith<{ post: object }>;
export type Answer<Path extends ReadPath> = paths[Path] extends JsonAnswer<infer Value> ? Value : never;

// Of a path's variables; the others go into the query.
export type Values = Record<string, string | number>;
