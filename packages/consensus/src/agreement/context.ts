import type { Sightings } from "../intake/sightings.ts";
import type { ReplicaContext } from "../state/replica-state.ts";
import type { Archive } from "../sync/archive.ts";
import type { Checkpoints } from "../sync/checkpoints.ts";
import type { Requests } from "../sync/requests.ts";
import type { Delivery } from "./delivery.ts";
import type { FinalVoting } from "./final-voting.ts";
import type { Inclusion } from "./inclusion.ts";
import type { Instances } from "./instance.ts";
import type { OpenChain } from "./open-chain.ts";
import type { PostponedCommits } from "./postponed-commits.ts";
import type { ViewChanger } from "./view-change.ts";
import type { Voting } from "./voting.ts";

/** The components that take part in agreement. They reach each other through this shared object. */
export interface AgreementContext extends ReplicaContext {
  readonly open: OpenChain;
  readonly instances: Instances;
  readonly delivery: Delivery;
  readonly inclusion: Inclusion;
  readonly views: ViewChanger;
  readonly voting: Voting;
  readonly finalVoting: FinalVoting;
  readonly postponedCommits: PostponedCommits;
  readonly sightings: Sightings;
  readonly requests: Requests;
  readonly archive: Archive;
  readonly checkpoints: Checkpoints;
}
