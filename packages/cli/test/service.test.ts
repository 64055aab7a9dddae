import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { planInstallation, type SystemHost, sourceOf } from "../src/setup/service-plan.ts";
import { NODE, nodeUnit, signerUnit } from "../src/setup/units.ts";

const directory = mkdtempSync(join(tmpdir(), "touchmark-service-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const OPTIONS = { program: ["/usr/local/bin/touchmark-node"], flags: [], hasPassphrase: true };

/** A host with a private root. It records the programs, and crashes after the call with the number `crashAt`. */
class FakeHost implements SystemHost {
  readonly root = mkdtempSync(join(directory, "root-"));
  readonly source = join(this.root, "ada/.touchmark");
  readonly target = join(this.root, "var/lib/touchmark");
  readonly calls: string[] = [];
  crashAt = 0;

  constructor() {
    mkdirSync(join(this.root, "etc/systemd/system"), { recursive: true });
    for (const name of ["config", "data", "keys"]) {
      mkdirSync(join(this.source, name), { recursive: true });
      writeFileSync(join(this.source, name, "file"), name);
    }
  }

  run(program: string, ...args: readonly string[]): void {
    if (program === "cp")
      for (const it of args.slice(1, -1))
        cpSync(it, join(args.at(-1) ?? "", basename(it)), { recursive: true });
    if (this.calls.push([program, ...args].join(" ")) === this.crashAt) throw new Error("crash");
  }

  has(database: "passwd" | "group"): boolean {
    return this.calls.some((it) => it.startsWith(database === "group" ? "groupadd" : "useradd"));
  }

  install(): void {
    const source = sourceOf(this, NODE, this.source);
    const installation = { service: NODE, source, unit: nodeUnit(OPTIONS), passphrase: "secret" };
    for (const step of planInstallation(this, installation)) step.apply();
  }

  get homes(): readonly string[] {
    return [this.source, this.target].filter((it) => existsSync(join(it, "config")));
  }
}

test("N-515 installing moves the node but not the user's keys, and a second run does not restart it", () => {
  const host = new FakeHost();
  host.install();
  expect(host.homes).toEqual([host.target]);
  expect([host.source, host.target].filter((it) => existsSync(join(it, "keys")))).toEqual([host.source]);
  expect(statSync(join(host.root, NODE.credential)).mode & 0o777).toBe(0o600);
  expect(host.calls.slice(-2)).toEqual(["systemctl enable touchmark", "systemctl restart touchmark"]);
  host.install();
  expect(host.calls.filter((it) => /^useradd|restart/.test(it))).toHaveLength(2);
  expect(host.calls.at(-1)).toBe("systemctl start touchmark");
});

test("N-515 a crash after any program never leaves two homes, and a second run completes the move", () => {
  const complete = new FakeHost();
  complete.install();
  for (let call = 1; call <= complete.calls.length; call++) {
    const host = new FakeHost();
    host.crashAt = call;
    expect(() => host.install()).toThrow("crash");
    expect(host.homes.length).toBeLessThan(2);
    host.install();
    expect(host.homes).toEqual([host.target]);
    expect(readFileSync(join(host.target, "data/file"), "utf8")).toBe("data");
    expect(["data", "config.moved"].filter((it) => existsSync(join(host.source, it)))).toEqual([]);
  }
});

test("N-515 another node in the service's directory is never overwritten", () => {
  const host = new FakeHost();
  mkdirSync(join(host.target, "data"), { recursive: true });
  expect(() => host.install()).toThrow("hold a node");
  expect(host.calls).toEqual([]);
});

test("a unit quotes its program, and only a signer with further flags has a network", () => {
  expect(nodeUnit({ ...OPTIONS, program: ["/srv/my 100%/node"] })).toContain(
    'ExecStart="/srv/my 100%%/node" start',
  );
  expect(nodeUnit({ ...OPTIONS, hasPassphrase: false })).not.toMatch(/passphrase/);
  expect(nodeUnit(OPTIONS)).toMatch(/^RestrictAddressFamilies=.*\bAF_NETLINK\b/m);
  expect(signerUnit(OPTIONS)).toMatch(/--socket \/run\/.*PrivateNetwork=yes/s);
  expect(signerUnit({ ...OPTIONS, flags: ["--listen", "10.0.0.5:7704"] })).toContain("PrivateNetwork=no");
});
