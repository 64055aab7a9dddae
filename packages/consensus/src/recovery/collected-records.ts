import { bytesToKey, type Digest, type Epoch, equalBytes, isRejection, type Txid } from "@touchmark/core";
import type { Cut, LaneBatch, Message, PrepareCertificate, Tip } from "../protocol/messages.ts";
import { batchInfo, type Chain, cutDigest } from "../protocol/signing.ts";
import type { MessageVerifier } from "../protocol/verify.ts";
import type { WalEntry } from "../wal/records.ts";

type Certificate = Extract<WalEntry, { readonly kind: "committed" | "finality" }>;
export type Body = Extract<WalEntry, { readonly kind: "body" }>;

/** The place of a cut in the chain. */
export type Position = Pick<Cut, "height" | "parent">;

/** Whether a chain that continues at `next` cannot contain this cut. Only its parent's height has rivals. */
export function isOmittedBy(next: Position, height: number, digest: Digest): boolean {
  return height >= next.height || (height === next.height - 1 && !equalBytes(digest, next.parent));
}

/** The digest of a committed cut. It has no certificate if only a later height shows that it is committed. */
export interface Decision {
  readonly digest: Digest;
  readonly certificate?: Certificate;
}

function signedPartOf(record: Certificate) {
  return record.kind === "committed" ? record.certificate : record.finality;
}

/**
 * K-5: WAL records from untrusted sources. Cuts, batches and bodies are found only by digest, starting from a
 * valid certificate. Other records, and the order of the records, therefore have no effect.
 */
export class CollectedRecords {
  private readonly messages: MessageVerifier;
  private readonly certificates: readonly Certificate[];
  private readonly prepareCertificates: readonly PrepareCertificate[];
  private readonly cuts = new Map<string, Cut>();
  private readonly bodies = new Map<string, Body>();
  /** A batch's digest excludes its signature, so forged copies can have the same digest. */
  private readonly batches: ReadonlyMap<string, readonly LaneBatch[]>;

  constructor(chain: Chain, messages: MessageVerifier, records: readonly WalEntry[]) {
    this.messages = messages;
    // Finality certificates come last, so that they replace the commit certificates of their heights.
    // P-15: the operators' certificate of an epoch's last height also replaces one from abandoned votes.
    const finalities = records.filter((it) => it.kind === "finality");
    this.certificates = [
      ...records.filter((it) => it.kind === "committed"),
      ...finalities.filter((it) => it.finality.recovery === undefined),
      ...finalities.filter((it) => it.finality.recovery !== undefined),
    ];
    this.prepareCertificates = records.flatMap((it) => (it.kind === "certificate" ? it.certificate : []));
    const batches = records.flatMap((it) => (it.kind === "batch" ? it.batch : []));
    this.batches = Map.groupBy(batches, (it) => batchInfo(chain, it).key);
    for (const record of records) {
      if (record.kind === "cut") {
        this.cuts.set(bytesToKey(cutDigest(chain, record.epoch, record.cut)), record.cut);
      }
      if (record.kind === "body") this.bodies.set(bytesToKey(record.transaction.txid), record);
    }
  }

  cut(digest: Digest): Cut | undefined {
    return this.cuts.get(bytesToKey(digest));
  }

  body(txid: Txid): Body | undefined {
    return this.bodies.get(bytesToKey(txid));
  }

  /** The batches of a lane after `from` and up to `to`, oldest first. Empty if one is missing. */
  path(from: Tip, to: Tip): readonly LaneBatch[] {
    const path: LaneBatch[] = [];
    while (path.length < to.seq - from.seq) {
      const copies = this.batches.get(bytesToKey(path.at(-1)?.prev ?? to.digest));
      const found = copies?.find((batch) => this.isValid({ kind: "batch", batch }));
      if (found === undefined) return [];
      path.push(found);
    }
    return path.reverse();
  }

  /** The committed heights of an epoch above the height `after`. */
  decisions(epoch: Epoch, after: number): ReadonlyMap<number, Decision> {
    const valid = this.certificates.filter((certificate) => {
      const signed = signedPartOf(certificate);
      if (signed.epoch !== epoch || signed.height <= after) return false;
      if (certificate.kind === "committed") return this.isValid(certificate.certificate);

      // A manifest is no evidence of a lost block, so it counts only together with its cut.
      const isManifest = certificate.finality.recovery !== undefined;
      if (isManifest && this.cut(signed.digest) === undefined) return false;
      return this.isValid(certificate);
    });

    // An earlier recovery may have given up certified blocks. Its manifest replaces their certificates.
    const manifest = valid.find((it) => this.cut(signedPartOf(it).digest)?.recovery !== undefined);
    const recoveryCut = manifest && this.cut(signedPartOf(manifest).digest);
    const decisions = new Map<number, Decision>();
    for (const certificate of valid) {
      const { height, digest } = signedPartOf(certificate);
      const isGivenUp =
        recoveryCut !== undefined && certificate !== manifest && isOmittedBy(recoveryCut, height, digest);
      if (!isGivenUp) decisions.set(height, { digest, certificate });
    }

    this.addAncestors(decisions, after);
    return decisions;
  }

  /** The valid prepare certificates for a position, highest view first. A missing cut may extend its parent. */
  prepared(epoch: Epoch, { height, parent }: Position): readonly PrepareCertificate[] {
    return this.prepareCertificates
      .filter((it) => it.epoch === epoch && it.height === height)
      .filter((it) => equalBytes(this.cut(it.digest)?.parent ?? parent, parent))
      .filter((it) => this.messages.isPrepareCertificate(it))
      .sort((a, b) => b.view - a.view);
  }

  /** P-1, Y-1: a certificate also decides all lower heights. After an early FINAL, they may have none of their own. */
  private addAncestors(decisions: Map<number, Decision>, after: number): void {
    const visited = new Set<number>();
    for (const { digest } of [...decisions.values()]) {
      for (
        let cut = this.cut(digest);
        cut !== undefined && cut.height > after + 1 && !visited.has(cut.height);
        cut = this.cut(cut.parent)
      ) {
        visited.add(cut.height);
        if (!decisions.has(cut.height - 1)) decisions.set(cut.height - 1, { digest: cut.parent });
      }
    }
  }

  private isValid(message: Message): boolean {
    return !isRejection(this.messages.verify(message));
  }
}
