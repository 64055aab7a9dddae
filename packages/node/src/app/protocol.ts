import type { PeerKey, ReplicaConfig } from "@touchmark/consensus";
import { decode, isRejection } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import type { Clock } from "../clock/clock.ts";
import { FollowerNews } from "../consensus/follower-news.ts";
import { Loop } from "../consensus/loop.ts";
import type { LogPort, LoopListener } from "../consensus/ports.ts";
import type { ExecutorThread } from "../execution/executor-thread.ts";
import { answerSubmit, Forwarder, SUBMIT_REQUEST } from "../mempool/forwarder.ts";
import { Ingress } from "../mempool/ingress.ts";
import type { ContentStages, SubmitAnswer } from "../mempool/ports.ts";
import { FramePace } from "../p2p/frame-pace.ts";
import { StandIns } from "../p2p/stand-ins.ts";
import type { Transport, TransportHandlers } from "../p2p/transport.ts";
import type { Wal } from "../storage/wal/wal.ts";
import { STATE_REQUEST, stateAsk } from "../sync/state-wire.ts";
import type { VerifierPool } from "../verify/verifier-pool.ts";

/** S-2 (d): the request by which contents are asked for, and how long an answer may take. */
const CONTENT = "content";
const CONTENT_WITHIN_MS = 2_000;

/** Names of the requests that a node answers. */
export const REQUESTS = [CONTENT, STATE_REQUEST, SUBMIT_REQUEST];

export interface ProtocolParts {
  readonly replica: ReplicaConfig;
  readonly key: PeerKey;
  readonly clock: Clock;
  readonly wal: Wal;
  /** The same log, as the replica's records go into it. */
  readonly log: LogPort;
  /** What the log held of contents. */
  readonly contents: ReadonlyMap<string, Uint8Array>;
  readonly executor: ExecutorThread;
  readonly pool: VerifierPool;
  readonly transport: Transport;
  readonly listener: LoopListener;
  readonly stages: ContentStages;
}

export interface Protocol {
  readonly loop: Loop;
  readonly ingress: Ingress;
  readonly pace: FramePace;
  /** What a client of this node brings. */
  submit(bytes: Uint8Array): Promise<SubmitAnswer>;
}

/** N-3: loop and ingress, each with the other, on disk, threads and network. */
export function createProtocol(parts: ProtocolParts): Protocol {
  const { replica, key, clock, wal, log, contents, executor, pool, transport, listener, stages } = parts;
  const { chain, params } = replica;
  const standIns = new StandIns(transport);
  const reach = (peer: PeerKey): PeerKey => (loop.book.hasLane ? peer : standIns.for(peer));
  const ingress: Ingress = new Ingress({
    chainId: chain.chainId,
    params,
    hasher: chain.hasher,
    clock,
    log: wal,
    verifier: pool,
    stages,
    blocks: { contentOf: (txid) => executor.reader.content(txid) },
    peers: {
      get others(): readonly PeerKey[] {
        return loop.book.others;
      },
      send: (to, frame) => void transport.send(to, "content", frame),
      ask: (of, body) => transport.request(reach(of), CONTENT, body, CONTENT_WITHIN_MS),
      pause: (peer) => transport.pause(peer, "content"),
      resume: (peer) => transport.resume(peer, "content"),
      fault: (from, fault) => listener.fault(from, fault),
    },
    accepts: (sender) => executor.accepts(sender),
    step: (input) => loop.step(input),
  });
  const loop: Loop = new Loop(replica, key, {
    clock,
    log,
    executor,
    content: {
      restore: (found) => ingress.restore(found, contents),
      contentOf: (txid) => ingress.contentOf(txid),
      fetch: (txids, from) => ingress.fetch(txids, from),
      release: (txids) => ingress.release(txids),
      dropped: (refs) => ingress.dropped(refs),
    },
    peers: { send: (to, bytes) => void transport.send(reach(to), "consensus", bytes) },
    verifier: nativeVerifier,
    heavy: pool,
    listener: {
      ...listener,
      fact(fact) {
        if (fact.kind === "declined") ingress.declined(fact.txid, fact.why);
        listener.fact(fact);
      },
      delivered(block) {
        ingress.ordered(block);
        listener.delivered(block);
      },
      executed(report) {
        ingress.executed(report.height);
        listener.executed(report);
      },
      final(height, finality) {
        news.final(height, finality);
        listener.final(height, finality);
      },
    },
  });
  executor.onExecuted = (report) => loop.executed(report);
  const pace = new FramePace({
    now: () => performance.now(),
    pause: (peer) => transport.pause(peer, "consensus"),
    resume: (peer) => transport.resume(peer, "consensus"),
    flooded: (peer) => listener.fault(peer, "FLOOD"),
  });
  const news = new FollowerNews({
    own: key,
    book: loop.book,
    peers: () => transport.peers.map((it) => it.key),
    send: (to, bytes) => void transport.send(to, "consensus", bytes),
  });
  const forwarder = new Forwarder({
    validators: () =>
      transport.peers.map((it) => it.key).filter((it) => loop.book.newest.indexOf(it) !== undefined),
    ask: (of, name, body, withinMs) => transport.request(of, name, body, withinMs),
  });
  const submit = (bytes: Uint8Array): Promise<SubmitAnswer> => {
    // N-64: before that, nothing that is taken would come into a lane.
    if (!loop.isAtWork) return Promise.resolve({ status: "busy" });
    return loop.book.hasLane ? ingress.submit(bytes) : forwarder.submit(bytes);
  };
  return { loop, ingress, pace, submit };
}

/** Who takes what comes from peers. */
export interface Takers {
  readonly loop: Pick<Loop, "receive" | "isAtWork"> & { readonly book: Pick<Loop["book"], "hasLane"> };
  readonly ingress: Pick<Ingress, "receiveBundle" | "submit" | "answer">;
  readonly pace: Pick<FramePace, "took">;
}

/** What comes from peers, and to whom it goes. N-104: whatever reads it is fuzzed. */
export function handlersOf(
  { loop, ingress, pace }: Takers,
  executor: Pick<ExecutorThread, "serve">,
  { refused, fault }: Pick<LoopListener, "refused" | "fault">,
  onPeers: (what: "peer up" | "peer down") => void,
): TransportHandlers {
  return {
    frame(from, channel, bytes) {
      if (channel === "consensus") {
        pace.took(from, bytes.length);
        loop.receive(from, bytes);
        // What comes while the replica isn't there nobody would take away again; it asks for what it needs.
      } else if (loop.isAtWork && !ingress.receiveBundle(from, bytes)) {
        refused(from, "BUNDLE");
        fault(from, "MALFORMED");
      }
    },
    request(from, name, body) {
      if (name === SUBMIT_REQUEST) {
        // N-67: whoever has no lane hands nothing on a second time, which the asker can't know: it asks the next one.
        if (!loop.isAtWork || !loop.book.hasLane) return Promise.reject(new Error("no lane"));
        return answerSubmit(body, (bytes) => ingress.submit(bytes, from));
      }
      if (name === STATE_REQUEST) {
        const ask = decode(stateAsk, body);
        if (!isRejection(ask)) return executor.serve(ask);
      } else {
        const answer = name === CONTENT ? ingress.answer(body) : undefined;
        if (answer !== undefined) return Promise.resolve(answer);
      }
      fault(from, "MALFORMED");
      return Promise.reject(new Error("no such request"));
    },
    peerUp: () => onPeers("peer up"),
    peerDown: () => onPeers("peer down"),
  };
}
