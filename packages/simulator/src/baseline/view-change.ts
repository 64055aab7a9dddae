import {
  type Committee,
  type FinalityCertificate,
  type MessageOf,
  newViewDigest,
  type Prepared,
  type ReplicaConfig,
  type ValidatorIndex,
  viewChangeDigest,
} from "@touchmark/consensus";
import {
  chooseForView,
  highestViewClaimedBy,
  sameChoice,
  type ViewChoice,
} from "@touchmark/consensus/internal";
import { Epoch, View } from "@touchmark/core";

type ViewChangeMessage = MessageOf<"viewChange">;
type NewViewMessage = MessageOf<"newView">;

/** PBFT's view change. It carries cuts into the next view as Touchmark does (P-4). */
export class LeaderViews {
  view: View = View.of(0);
  /** False between sending a VIEW-CHANGE and accepting the NEW-VIEW. */
  isActive = true;
  accepted: NewViewMessage | undefined;
  private choice: ViewChoice = { base: undefined, chosen: [] };
  private readonly config: ReplicaConfig;
  private readonly committee: Committee;
  /** The highest VIEW-CHANGE from each validator. */
  private readonly viewChanges = new Map<ValidatorIndex, ViewChangeMessage>();

  constructor(config: ReplicaConfig, committee: Committee) {
    this.config = config;
    this.committee = committee;
  }

  /** Moves to a later view and returns the signed VIEW-CHANGE. */
  leave(
    to: View,
    self: ValidatorIndex,
    finality: FinalityCertificate | undefined,
    prepared: readonly Prepared[],
  ): ViewChangeMessage {
    const { chain, signer } = this.config;
    const body = { epoch: Epoch.of(0), view: to, finality, prepared };
    const signature = signer.sign(viewChangeDigest(chain, body));
    this.view = to;
    this.isActive = false;
    return { kind: "viewChange", ...body, validator: self, signature };
  }

  /** Restores the VIEW-CHANGE that was sent before a restart. */
  resume(own: ViewChangeMessage): void {
    this.view = own.view;
    this.isActive = false;
  }

  addViewChange(claim: ViewChangeMessage): void {
    const known = this.viewChanges.get(claim.validator);
    if (known === undefined || known.view < claim.view) this.viewChanges.set(claim.validator, claim);
  }

  /** A later view that at least f + 1 validators have requested. */
  get viewRequestedByPeers(): View | undefined {
    const claim = highestViewClaimedBy(
      [...this.viewChanges.values()].map((it) => it.view),
      this.committee.f + 1,
    );
    return claim !== undefined && claim > this.view ? View.of(claim) : undefined;
  }

  /**
   * Whether a quorum has requested this view or a later one. During a view change, the view timer starts only
   * once this is true.
   */
  get hasViewChangeQuorum(): boolean {
    return (
      [...this.viewChanges.values()].filter((it) => it.view >= this.view).length >= this.committee.quorum
    );
  }

  /** Builds the NEW-VIEW, once a quorum of VIEW-CHANGEs for this view has arrived. */
  createNewView(): NewViewMessage | undefined {
    const changes = [...this.viewChanges.values()]
      .filter((it) => it.view === this.view)
      .sort((a, b) => a.validator - b.validator)
      .slice(0, this.committee.quorum);
    if (changes.length < this.committee.quorum) return undefined;
    const { chain, signer } = this.config;
    const chosen = chooseForView(changes).chosen.map(({ cut, certificate }) => ({
      height: cut.height,
      digest: certificate.digest,
    }));
    const body = { epoch: Epoch.of(0), view: this.view, viewChanges: changes, chosen };
    return { kind: "newView", ...body, signature: signer.sign(newViewDigest(chain, body)) };
  }

  /**
   * Returns the cuts that a NEW-VIEW carries over. Undefined if it is outdated or contradicts its
   * VIEW-CHANGEs.
   */
  validate(newView: NewViewMessage): ViewChoice | undefined {
    const isCurrent = newView.view > this.view || (newView.view === this.view && !this.isActive);
    if (!isCurrent) return undefined;
    const choice = chooseForView(newView.viewChanges);
    return sameChoice(newView.chosen, choice.chosen) ? choice : undefined;
  }

  enter(newView: NewViewMessage): void {
    this.view = newView.view;
    this.isActive = true;
    this.accepted = newView;
    this.choice = chooseForView(newView.viewChanges);
  }

  /** The height of the highest finality certificate in the accepted NEW-VIEW. */
  get baseHeight(): number {
    return this.choice.base?.height ?? 0;
  }

  /** The cut that the leader of the accepted NEW-VIEW must propose again at a height. */
  chosenAt(height: number): Prepared | undefined {
    return this.choice.chosen.find((it) => it.cut.height === height);
  }

  get leader(): ValidatorIndex {
    return this.committee.leaderOf(this.view);
  }

  get isEstablished(): boolean {
    return this.isActive && (this.view === 0 || this.accepted?.view === this.view);
  }
}
