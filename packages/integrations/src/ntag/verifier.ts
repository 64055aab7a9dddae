/** N-612: checks the URL of a tap, and attests it on the ledger (SE-5). */
import {
  buildTransaction,
  InputError,
  ignoreDenial,
  isTapSignedBy,
  op,
  type PeerTapRequest,
  requestPeerAttestation,
  Submitter,
  type TapRequest,
  type TapResponse,
} from "@touchmark/client";
import { equalBytes, type Height, type Id, idToText } from "@touchmark/core";
import { type SunKeys, type TagReading, verifyTapUrl } from "@touchmark/standards";
import { isCustomer, participants, seals, sealUids } from "@touchmark/state";
import { HttpError } from "../server/http-error.ts";
import type { ServerContext } from "../server/integration.ts";

const SUBMIT_TIMEOUT_MS = 10_000;
/** A peer's node can be a few blocks behind the node that chose the challenge. */
const HEAD_READS_MAX = 10;
const HEAD_READ_PAUSE_MS = 200;

export interface VerifierSettings {
  readonly keys: SunKeys;
  /** The tap routes of the other verifiers. */
  readonly peers: readonly string[];
}

interface Tap extends TagReading {
  readonly seal: Id<"seal">;
}

function includes(accounts: readonly Id<"acct">[], account: Id<"acct">): boolean {
  return accounts.some((it) => equalBytes(it, account));
}

export class TapVerifier {
  private readonly server: ServerContext;
  private readonly settings: VerifierSettings;
  private readonly submitter: Submitter;
  /**
   * The highest counter that this process has tried to attest, by seal. It only limits each URL to one
   * transaction. The ledger's counter prevents replays, so losing this map is safe.
   */
  private readonly attempted = new Map<string, number>();

  constructor(server: ServerContext, settings: VerifierSettings) {
    const { apis, trusted, crypto } = server.client.options;
    this.server = server;
    this.settings = settings;
    this.submitter = new Submitter({ apis, trusted, light: crypto ?? {} });
  }

  /**
   * Changes nothing. Only a seal's parties may look up its UID, so this reads as the organisation. A URL with the
   * tag's MAC is the item's label, and any other is rejected before that read.
   */
  async identify(url: string): Promise<Tap> {
    const reading = verifyTapUrl(url, this.settings.keys);
    if (reading === undefined) {
      throw new HttpError(
        403,
        "TAP_INVALID",
        "This link does not come from a tag that this verifier knows. Do not accept the item as genuine.",
      );
    }
    const seal = await this.server.client.get(sealUids, reading.uid).catch(ignoreDenial);
    if (seal !== undefined) return { ...reading, seal };
    throw new HttpError(
      404,
      "TAG_NOT_REGISTERED",
      "This tag is not registered as a seal. Do not accept the item as genuine.",
    );
  }

  /** Chooses the challenge, and attests after enough peers have, so that its own transaction completes the proof. */
  async attest(request: TapRequest): Promise<TapResponse> {
    const { client, organisation } = this.server;
    const tap = await this.identify(request.url);
    const { height } = (await client.light.readHead()).header;
    const challenge = { tap: request, height, by: request.requester?.participant ?? organisation };
    const admitted = await this.admit(tap, challenge);
    if ("kind" in admitted) return admitted;
    await this.askPeers(challenge, admitted.threshold - 1);
    return await this.submit(tap, challenge);
  }

  /** N-615: repeats every check, so that the asking verifier is not trusted. */
  async attestForPeer(challenge: PeerTapRequest): Promise<TapResponse> {
    const tap = await this.identify(challenge.tap.url);
    await this.awaitHeight(challenge.height);
    const admitted = await this.admit(tap, challenge);
    return "kind" in admitted ? admitted : await this.submit(tap, challenge);
  }

  private async awaitHeight(height: Height): Promise<void> {
    const { client } = this.server;
    for (let reads = 0; reads < HEAD_READS_MAX; reads++) {
      if ((await client.light.readHead()).header.height >= height) return;
      await client.sleep(HEAD_READ_PAUSE_MS);
    }
    // The caller chooses the height, so this must not count or be logged as the server's failure.
    throw new HttpError(
      409,
      "HEIGHT_NOT_REACHED",
      `This verifier has not seen block ${height} yet. Try again later.`,
    );
  }

  /**
   * Returns a response if the tap must not be attested.
   *
   * SE-4: a counter that is too low marks the seal SUSPECT, unless the higher counter was recorded at or after the
   * challenge's block. The light client has proven that block, so the seal is read from state that is no older.
   * A counter that overtakes this one is therefore recorded later, and the ledger only refuses the attestation.
   */
  private async admit(tap: Tap, challenge: PeerTapRequest): Promise<TapResponse | { threshold: number }> {
    const { client, organisation } = this.server;
    const { chip, counter, status } = await client.require(seals, tap.seal);
    if (chip.kind !== "attested" || !includes(chip.verifiers, organisation)) {
      throw new HttpError(403, "NOT_A_VERIFIER", "This server is not one of the seal's verifiers.");
    }
    await this.checkRequester(tap.seal, challenge, chip.verifiers);
    const name = idToText("seal", tap.seal);
    if (tap.counter <= Math.max(counter, this.attempted.get(name) ?? 0)) return { kind: "replayed" };
    const needed = challenge.tap.purpose.kind === "activate" ? "BOUND" : "ACTIVE";
    const recordsTampering = tap.isTampered && (status === "BOUND" || status === "ACTIVE");
    if (status !== needed && !recordsTampering) return { kind: "wrongStatus" };
    this.attempted.set(name, tap.counter);
    return { threshold: chip.threshold };
  }

  /** N-614: the ledger takes the verifiers' word for who made a proof, and a proof of receipt releases money. */
  private async checkRequester(
    seal: Id<"seal">,
    { tap, by }: PeerTapRequest,
    verifiers: readonly Id<"acct">[],
  ): Promise<void> {
    const { client } = this.server;
    const { requester, purpose } = tap;
    if (requester === undefined && purpose.kind === "check" && includes(verifiers, by)) return;

    const isNamed = requester !== undefined && equalBytes(requester.participant, by);
    const record = isNamed ? await client.get(participants, by) : undefined;
    const mayAct = record !== undefined && (isCustomer(record) || record.status === "UNVERIFIED");
    if (mayAct && isTapSignedBy(client.chainId, seal, tap, record.key)) return;

    throw new HttpError(
      403,
      "REQUESTER_UNPROVEN",
      "Tap the tag of the seal that you named, and sign with the current key of a participant that is not suspended. Session keys and delegations are not accepted.",
    );
  }

  private async askPeers(challenge: PeerTapRequest, needed: number): Promise<void> {
    let missing = needed;
    for (const peer of this.settings.peers) {
      if (missing === 0) return;
      const result = await requestPeerAttestation(peer, challenge).then(
        (response) => response.kind,
        (error: unknown) => (error instanceof InputError ? error.code : Promise.reject(error)),
      );
      if (result === "attested") missing--;
      else this.server.log.warn(`ntag: the verifier at ${peer} did not attest a tap (${result})`);
    }
    if (missing === 0) return;
    throw new HttpError(
      503,
      "TOO_FEW_VERIFIERS",
      `This seal needs ${needed + 1} verifiers, but only ${needed + 1 - missing} could attest. Tap the tag again later.`,
    );
  }

  private async submit(tap: Tap, { tap: request, height, by }: PeerTapRequest): Promise<TapResponse> {
    const { client } = this.server;
    const { seal, counter, isTampered: tampered } = tap;
    const { salt, purpose } = request;

    // This is not a task, because a tap must not be resumed after a restart: its client has gone.
    const transaction = await buildTransaction({ chainId: client.chainId, signer: await client.signer() }, [
      op("seal.attest", { seal, height, salt, purpose, by, counter, tampered }),
    ]);

    const limits = { timeoutMs: SUBMIT_TIMEOUT_MS, signal: client.signal };
    const { kind, code, title } = await this.submitter.submit(transaction, limits);
    if (kind === "ok") return { kind: "attested", transaction: transaction.bytes };
    if (code === "COUNTER_STALE") return { kind: "replayed" };

    this.server.log.warn(`ntag: the ledger refused the attestation of ${idToText("seal", seal)} (${code})`);
    const advice =
      purpose.kind === "activate"
        ? "An open order says who activates the seal. Otherwise it is a participant that is independent of the maker."
        : "Tap the tag again.";
    throw new HttpError(409, code ?? "REFUSED", `The ledger refused the attestation: ${title}. ${advice}`);
  }
}
