/** N-377, N-378: a client learns from any response that the node runs other rules, or is about to restart. */
import { LEDGER_VERSION_HEADER, UPGRADE_HEADER } from "@touchmark/api";
import { type Height, type Nanos, SECOND } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { isDamage } from "@touchmark/node/storage/damage-reports";
import { LEDGER_VERSION } from "@touchmark/state";
import type { FastifyReply } from "fastify";
import { wallClock } from "../access/authenticator.ts";

export class VersionHeaders {
  private readonly chain: ChainReader;
  /** The schedule is read once for each height. */
  private height: Height | undefined;
  private upgradeTime: Nanos | undefined;

  constructor(chain: ChainReader) {
    this.chain = chain;
  }

  addTo(reply: FastifyReply, height: Height): void {
    if (height !== this.height) this.readSchedule();
    this.height = height;
    reply.header(LEDGER_VERSION_HEADER, LEDGER_VERSION);
    if (this.upgradeTime !== undefined) {
      reply.header(UPGRADE_HEADER, Math.max(0, Number((this.upgradeTime - wallClock()) / SECOND)));
    }
  }

  private readSchedule(): void {
    try {
      const { scheduled } = this.chain.versions;
      // A new custom module needs no restart.
      this.upgradeTime = scheduled?.upgrade.kind === "ledger" ? scheduled.time : undefined;
    } catch (error) {
      // The routes that report damaged data must still respond.
      if (!isDamage(error)) throw error;
    }
  }
}
