import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, inject } from "vitest";
import { CertificateAuthority } from "./certificates.ts";
import { CACHE, runOutside, WORK_DIRECTORY } from "./downloads.ts";
import { guideBlock, ROOT } from "./guides.ts";
import { Host, type HostKind, UNTIL_TESTS_END } from "./host.ts";
import { ownedName } from "./leftovers.ts";
import type { Release } from "./setup.ts";

/** The certificate of the site's authority, on every host. */
export const CA_FILE = "/etc/ssl/site-ca.pem";
/** The installed release, on every host. */
export const RELEASE = "/opt/touchmark";
/** The release archives, on every host. */
export const ARCHIVE_DIRECTORY = "/mnt";
const SUBNET = "10.99.0";

/** Hosts on one switch, with common names and a certificate authority. Nothing connects the switch to other networks. */
export class Site {
  readonly authority: CertificateAuthority;
  /** The release that a new host installs. Every host also has the archive of the release under test. */
  release: Release = inject("release");
  private readonly directory: string;
  private readonly logDirectory: string;
  /** Holds the switch's network namespace. */
  private readonly switch: ChildProcess;
  private readonly hosts: Host[] = [];
  private addresses = 0;

  private constructor(
    name: string,
    directory: string,
    authority: CertificateAuthority,
    holder: ChildProcess,
  ) {
    this.directory = directory;
    this.logDirectory = join(ROOT, "out/deploy", name);
    this.authority = authority;
    this.switch = holder;
    rmSync(this.logDirectory, { recursive: true, force: true });
    writeFileSync(join(directory, "hosts"), "127.0.0.1 localhost\n");
  }

  /** The site lasts until the test file ends. Its logs stay in `out/deploy/NAME`. */
  static async create(name: string): Promise<Site> {
    const directory = join(WORK_DIRECTORY, ownedName(name));
    mkdirSync(directory);
    const authority = await CertificateAuthority.create(directory);

    const script = "ip link add switch up type bridge; echo ready; exec sleep infinity";
    const [program = "", ...args] = [...UNTIL_TESTS_END, "unshare", "--net", "sh", "-ec", script];
    const holder = spawn(program, args, { stdio: ["ignore", "pipe", "inherit"] });
    await once(holder.stdout, "readable");
    if (holder.stdout.read() === null)
      throw new Error("This computer cannot create a bridge in a network namespace.");

    const site = new Site(name, directory, authority, holder);
    afterAll(() => site.stop());
    return site;
  }

  /** Reserves an address, to which every host resolves the names. */
  addAddress(names: readonly string[]): string {
    const address = `${SUBNET}.${++this.addresses}`;
    appendFileSync(join(this.directory, "hosts"), `${[address, ...names].join(" ")}\n`);
    return address;
  }

  /** Boots a host, and installs the release on it. Every host resolves its name and its aliases. */
  async addHost(name: string, kind: HostKind, aliases: readonly string[] = []): Promise<Host> {
    const address = this.addAddress([name, ...aliases]);
    const archives = [this.release, inject("release")].map(({ archive, version }) => ({
      source: archive,
      target: `${ARCHIVE_DIRECTORY}/touchmark-${version}-linux-x64.tar.gz`,
    }));

    const host = await Host.boot({
      name,
      kind,
      address,
      directory: join(this.directory, name),
      logDirectory: join(this.logDirectory, name),
      readOnlyMounts: [
        { source: join(this.directory, "hosts"), target: "/etc/hosts" },
        { source: this.authority.certificateFile, target: CA_FILE },
        { source: CACHE, target: CACHE },
        ...archives,
      ],
      variables: {
        PATH: "/usr/local/bin:/usr/sbin:/usr/bin",
        VERSION: this.release.version,
        CURL_CA_BUNDLE: CA_FILE,
        NODE_EXTRA_CA_CERTS: CA_FILE,
      },
    });
    this.hosts.push(host);
    await this.connect(host);

    if (kind === "server") await host.root.until("systemctl is-active multi-user.target");
    await host.root.in(ARCHIVE_DIRECTORY).run(guideBlock("docs/guide/install.md", "touchmark --version"));
    return host;
  }

  /** The switch's port for a host has the host's name. */
  private async connect({ name, address, pid, root }: Host): Promise<void> {
    const cable = `link add name ${name} up master switch type veth peer name eth0 netns ${pid}`;
    await runOutside("nsenter", ["--target", `${this.switch.pid}`, "--net", "ip", ...cable.split(" ")]);

    // The default route has no gateway. Kubernetes needs it for the addresses of Services.
    await root.run(`
      ip link set lo up
      ip link set eth0 up
      ip address add ${address}/24 dev eth0
      ip route add default dev eth0`);
  }

  private async stop(): Promise<void> {
    for (const host of this.hosts) await host.stop();
    this.switch.kill("SIGKILL");
    rmSync(this.directory, { recursive: true });
  }
}
