import { join } from "node:path";
import { Committee, isValidatorKey, type MessageOf, type PeerKey } from "@touchmark/consensus";
import { assert, bytesToKey, type Hasher, must, type Signer } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { ONLY_KEY, validatorSet } from "@touchmark/state";
import type { Clock } from "../clock/clock.ts";
import type { OpenedHome } from "../config/home.ts";
import type { SigningGuard } from "../config/signing-guard.ts";
import type { ExecutorThread } from "../execution/executor-thread.ts";
import type { Libp2pTransport } from "../p2p/libp2p-transport.ts";
import type { PeerAddress, TransportHandlers } from "../p2p/transport.ts";
import { AddressBook } from "./address-book.ts";
import { Declarations } from "./declarations.ts";
import { ADDRESSES_REQUEST, Members, membersIn } from "./members.ts";
import { LANE_REQUEST, laneAnswer, SigningCheck } from "./signing-check.ts";

/** Names of the requests that are answered here. */
export const MEMBER_REQUESTS: readonly string[] = [ADDRESSES_REQUEST, LANE_REQUEST];

const LONG_MS = 60_000;
const STILL_WAITING =
  "this validator signs nothing yet: too few members of the set that it knows have told how far they know its lane; where most of them have other keys by now, recover gives it a new one too";

export interface MembershipParts {
  readonly home: OpenedHome;
  readonly signer: Signer;
  readonly executor: Pick<ExecutorThread, "reader" | "chainId">;
  /** By which everything is hashed that is signed (N-102). */
  readonly hasher: Hasher;
  readonly transport: Libp2pTransport;
  /** Who is heard and dialled, unless banned (N-56). */
  admit(peers: readonly PeerAddress[]): void;
  readonly guard: SigningGuard;
  readonly clock: Clock;
  /** The own key has got a place among the chain's members. */
  onSeat(): void;
  isCaughtUp(): boolean;
  submit(transaction: Uint8Array): void;
  said(what: string): void;
}

/** This node's part in the chain's membership: whom it hears, where it is reached, and whether it may sign. */
export class Membership {
  private readonly parts: MembershipParts;
  private readonly addresses: AddressBook;
  private readonly members: Members;
  private readonly check: SigningCheck | undefined;
  private readonly longWait: NodeJS.Timeout | undefined;
  private readonly declarations: Declarations | undefined;

  constructor(parts: MembershipParts) {
    const { home, signer, hasher, executor, transport, guard } = parts;
    const { publicKey: key } = signer;
    assert(isValidatorKey(key), "a validator's key is an Ed25519 key");
    this.parts = parts;
    const { view } = executor.reader;
    this.addresses = new AddressBook({
      chainId: executor.chainId,
      hasher,
      verifier: nativeVerifier,
      signer,
      path: join(home.paths.data, "addresses"),
      isMember: (peer) => membersIn(view).some((it) => bytesToKey(it) === bytesToKey(peer)),
    });
    this.members = new Members({
      own: key,
      view,
      configured: home.config.peers,
      transport: {
        admit: (peers) => parts.admit(peers),
        request: (to, name, body, withinMs) => transport.request(to, name, body, withinMs),
        get peers() {
          return transport.peers;
        },
      },
      addresses: this.addresses,
      onSeat: (hasSeat) => {
        if (hasSeat) parts.onSeat();
      },
    });
    const { epoch, current } = must(view.get(validatorSet, ONLY_KEY), "L-19: a state has a set");
    const isUp = (peer: PeerKey): boolean =>
      transport.peers.some((it) => bytesToKey(it.key) === bytesToKey(peer));
    // Who has no seat signs nothing, and starts again when it gets one.
    if (!this.members.hasSeat) return;
    this.check = new SigningCheck({
      own: guard.numberOf(key),
      committee: new Committee(epoch, current.filter(isValidatorKey)),
      ask: (peer, name, withinMs) => transport.request(peer, name, new Uint8Array(0), withinMs),
      isUp,
    });
    const { chainId } = executor;
    const { clock, isCaughtUp, submit, said } = parts;
    this.longWait = setTimeout(() => said(STILL_WAITING), LONG_MS);
    void this.check.passed.then(
      () => clearTimeout(this.longWait),
      () => clearTimeout(this.longWait),
    );
    const own = { chainId, hasher, signer, view, clock };
    this.declarations = new Declarations({ ...own, isCaughtUp, submit, said });
  }

  /** The network listens. */
  begin(): void {
    const { home, transport } = this.parts;
    const said = home.config["p2p.announce"];
    this.addresses.announce(said === "" ? reachable(transport.addresses) : [said]);
  }

  /** N-64: once this node may take part. Fails where its log lacks what it has signed. */
  get maySign(): Promise<void> {
    return this.check?.passed ?? Promise.resolve();
  }

  executed(): void {
    this.members.update();
  }

  accuse(against: PeerKey, evidence: MessageOf<"evidence">): void {
    this.declarations?.accuse(against, evidence);
  }

  /** The same, with what members ask one another beside the protocol. */
  handlers(handlers: TransportHandlers): TransportHandlers {
    return {
      frame: (from, channel, bytes) => handlers.frame(from, channel, bytes),
      request: (from, name, body) => {
        const answer = this.answer(from, name, body);
        return answer === undefined ? handlers.request(from, name, body) : Promise.resolve(answer);
      },
      peerUp: (key) => {
        this.peerUp(key);
        handlers.peerUp(key);
      },
      peerDown: (key) => handlers.peerDown(key),
    };
  }

  private peerUp(key: PeerKey): void {
    if (this.members.isAdmitted(key)) this.check?.peerUp(key);
    this.members.peerUp(key);
  }

  /** Nothing where the request isn't one of these. */
  private answer(from: PeerKey, name: string, body: Uint8Array): Uint8Array | undefined {
    if (name === ADDRESSES_REQUEST) return this.members.answer(from, body);
    return name === LANE_REQUEST ? laneAnswer(this.parts.guard.numberOf(from)) : undefined;
  }

  close(): void {
    clearTimeout(this.longWait);
    this.check?.stop();
    this.declarations?.close();
    this.members.close();
  }
}

/** Where it listens, without the node's id, which may change; loopback only where there is nothing else. */
function reachable(addresses: readonly string[]): readonly string[] {
  const plain = addresses.map((it) => it.replace(/\/p2p\/.*$/, ""));
  const outside = plain.filter((it) => !/^\/(?:ip4\/127\.|ip6\/::1\/)/.test(it));
  return outside.length === 0 ? plain : outside;
}
