import type { Named } from "../../../../src/engine/registry.ts";
import type { Op } from "../../../../src/modules/all.ts";
import { show } from "../encoding.ts";

interface Member {
  readonly company: string;
  readonly id: string;
  readonly administrator: string | undefined;
  until: bigint;
  hasEnded: boolean;
}

interface Device {
  readonly member: Member;
  until: bigint;
  status: "active" | "expired" | "removed";
}

/** I-19, I-30, I-31: unlike the ledger, the model ends each appointment individually. */
export class StaffModel {
  private readonly members = new Map<string, Member>();
  private readonly devices = new Map<string, Device>();

  isDevice(key: string): boolean {
    return this.devices.has(key);
  }

  accountOf(key: string): string | undefined {
    return this.devices.get(key)?.member.id;
  }

  hasEnded(company: string, id: string): boolean {
    return this.members.get(`${company} ${id}`)?.hasEnded === true;
  }

  payerOf(key: string): string | undefined {
    const device = this.devices.get(key);
    if (device?.status !== "active" || device.member.hasEnded) return undefined;
    return `${device.member.company} ${device.member.administrator === undefined ? "staff" : "appointee"}`;
  }

  refusal(key: string, actsFor: string | undefined, now: bigint): string | undefined {
    const device = this.devices.get(key);
    if (device?.status !== "active" || now > device.until) return "SESSION_OVER";
    const { company, hasEnded, until } = device.member;
    return actsFor !== company || hasEnded || now > until ? "NOT_DELEGATED" : undefined;
  }

  appoint(
    company: string,
    id: string,
    administrator: string | undefined,
    op: Extract<Op, { kind: "delegation.appoint" }>,
  ): void {
    this.addDevice(this.add(company, id, op.until, administrator), op.key, op.keyUntil);
  }

  apply(company: string, op: Op): void {
    if (op.kind === "delegation.invite") this.add(company, show(op.to), op.until, undefined);
    if (op.kind === "delegation.offer") this.members.delete(`${company} ${show(op.to)}`);
    if (op.kind === "delegation.revokeAll") this.endAll(company);
    if (op.kind === "delegation.removeDevice") for (const it of this.find([op.key])) it.status = "removed";
    if (op.kind === "delegation.renewDevices")
      for (const it of this.find(op.keys).filter((device) => device.member.company === company))
        Object.assign(it, { until: op.until, status: "active" });
    if (op.kind === "delegation.addDevice" || op.kind === "delegation.update") this.change(company, op);
  }

  observe(event: Named): void {
    if (/^participant.(?:recovered|closed)$/.test(event.kind)) this.endAll(show(event["participant"]));
    if (!/^delegation.(?:revoked|expired)$/.test(event.kind)) return;
    const member = this.members.get(`${show(event["from"])} ${show(event["to"])}`);
    if (member === undefined) return;
    this.endAll(member.company, member.id);
    for (const it of this.devices.values()) if (it.member === member) it.status = "removed";
  }

  expire(keys: readonly Uint8Array[], now: bigint): void {
    for (const it of this.find(keys)) if (it.until <= now) it.status = "expired";
  }

  /** Ends all of a company's staff, or one administrator's appointees. */
  endAll(company: string, administrator?: string): void {
    for (const it of this.members.values())
      if (it.company === company && (administrator === undefined || it.administrator === administrator))
        it.hasEnded = true;
  }

  private change(
    company: string,
    op: Extract<Op, { kind: "delegation.addDevice" | "delegation.update" }>,
  ): void {
    const member = this.members.get(`${company} ${show(op.to)}`);
    if (member === undefined) return;
    if (op.kind === "delegation.addDevice") this.addDevice(member, op.key, op.until);
    else {
      member.until = op.until;
      if (op.administers === undefined) this.endAll(company, member.id);
    }
  }

  private add(company: string, id: string, until: bigint, administrator: string | undefined): Member {
    const member = { company, id, administrator, until, hasEnded: false };
    this.members.set(`${company} ${id}`, member);
    return member;
  }

  private addDevice(member: Member, key: Uint8Array, until: bigint): void {
    const own = [...this.devices.values()].filter((it) => it.member === member && it.status !== "removed");
    if (own.length === 4) own.reduce((a, b) => (b.until < a.until ? b : a)).status = "removed";
    this.devices.set(show(key), { member, until, status: "active" });
  }

  private find(keys: readonly Uint8Array[]): readonly Device[] {
    return keys.flatMap((it) => this.devices.get(show(it)) ?? []).filter((it) => it.status !== "removed");
  }
}
