import {
  batchDigest,
  type Chain,
  complaintDigest,
  finalVoteDigest,
  isValidatorKey,
  newViewDigest,
  viewChangeDigest,
  voteDigest,
} from "@touchmark/consensus";
import { Epoch, Height, must, Nanos, Seq, toDigest, View } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";

const digestOf = (n: number) => toDigest(new Uint8Array(32).fill(n));

/** Builds signing payloads by capturing what the consensus digest functions hash. */
export function signingPayloads(chainId = "signer-0011223344556677") {
  let last: Uint8Array = new Uint8Array();
  const chain: Chain = {
    chainId,
    hasher: {
      ...nativeHasher,
      sha256: (payload) => {
        last = payload.slice();
        return nativeHasher.sha256(payload);
      },
    },
  };
  const capture = (digest: (chain: Chain) => unknown): Uint8Array => {
    digest(chain);
    return last;
  };
  const epoch = Epoch.of(1);
  const lane = new Uint8Array(32).fill(9);
  return {
    vote: (phase: "preprepare" | "prepare" | "commit", view: number, height: number, digestByte: number) =>
      capture((it) =>
        voteDigest(it, phase, {
          epoch,
          view: View.of(view),
          height: Height.of(height),
          digest: digestOf(digestByte),
        }),
      ),
    batch: (seq: number, head: bigint) =>
      capture((it) =>
        batchDigest(it, {
          epoch,
          lane: must(isValidatorKey(lane) ? lane : undefined, "a key"),
          seq: Seq.of(seq),
          prev: digestOf(0),
          head: Nanos.of(head),
          sightings: [],
        }),
      ),
    final: (height: number, root: number, view?: number) =>
      capture((it) =>
        finalVoteDigest(it, {
          view: view === undefined ? undefined : View.of(view),
          epoch,
          height: Height.of(height),
          digest: digestOf(1),
          blockHash: digestOf(2),
          stateRoot: digestOf(root),
          validatorsSince: epoch,
          nextValidatorsHash: digestOf(3),
          liveHash: undefined,
        }),
      ),
    viewChange: (view: number) =>
      capture((it) =>
        viewChangeDigest(it, { epoch, view: View.of(view), finality: undefined, prepared: [] }),
      ),
    newView: (view: number, digestByte: number) =>
      capture((it) =>
        newViewDigest(it, {
          epoch,
          view: View.of(view),
          viewChanges: [],
          chosen: [{ height: Height.of(1), digest: digestOf(digestByte) }],
        }),
      ),
    complaint: (view: number) => capture((it) => complaintDigest(it, epoch, View.of(view))),
  };
}
