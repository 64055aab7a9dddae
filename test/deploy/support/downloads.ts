/** Everything that needs the internet. The results are cached, because the test hosts have no route out. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { readManifest } from "../../../scripts/release/checkout.ts";
import { ROOT } from "./guides.ts";

/** Not in the temporary directory, which may be in memory. */
export const WORK_DIRECTORY = process.env["DEPLOY_TEST_DIRECTORY"] ?? "/var/tmp/touchmark-deploy";
export const CACHE = join(WORK_DIRECTORY, "cache");
const DEBIAN_MIRROR = process.env["DEBIAN_MIRROR"] ?? "http://deb.debian.org/debian";
const OUTPUT_BYTES_MAX = 64 * 2 ** 20;

/** The Debian package of each program that the tests run outside their hosts. */
const PACKAGES = {
  // Ubuntu does not have Debian's keys by default.
  mmdebstrap: ["mmdebstrap", "debian-archive-keyring"],
  skopeo: ["skopeo"],
  ip: ["iproute2"],
};

const KUBERNETES_PACKAGES = [
  "kubernetes-server=1.34",
  "kubernetes-node=1.34",
  "kubernetes-client=1.34",
  "kubernetes-helm=4.2",
  "etcd",
  "coredns",
  "traefik=3",
];

const COMMON_PACKAGES = [
  "ca-certificates",
  "curl",
  "iproute2",
  "jq",
  "libatomic1",
  "nftables",
  "openssl",
  "procps",
  "sudo",
];
const ENGINE_PACKAGES = [
  "conntrack",
  "containerd",
  "containernetworking-plugins",
  "docker-buildx",
  "docker-cli",
  "docker-compose",
  "docker.io",
  "iptables",
  "tini",
];
const SERVER_PACKAGES = ["dbus", "libedit2", "nginx", "postgresql", "prometheus", "softhsm2", "systemd"];

/** A package source without a network, with the packages that deploy/Dockerfile installs and their dependencies. */
const PACKAGE_SOURCE_SCRIPT = `
  mkdir /packages && cd /packages
  apt-get download -qq gcc-12-base libatomic1 libgcc-s1 libstdc++6 tini
  for file in *.deb; do
    dpkg-deb --field $file
    echo Filename: ./$file; echo Size: $(stat -c %s $file); echo SHA256: $(sha256sum $file | cut -c -64); echo
  done > Packages`;

const ROOTS = {
  /** Debian 12 with systemd. */
  server: [
    `--include=${[...COMMON_PACKAGES, ...SERVER_PACKAGES]}`,
    '--customize-hook=chroot "$1" systemctl disable nginx postgresql prometheus',
    // chrony is not installed, because a node's unit waits a minute for a chrony that has no source.
    `--customize-hook=chroot "$1" sh -ec 'cd /srv; apt-get download -qq chrony'`,
    "bookworm",
  ],
  /** Debian 13, because the Docker of Debian 12 has no buildx. */
  engine: [`--include=${[...COMMON_PACKAGES, ...ENGINE_PACKAGES]}`, "trixie"],
  /** The smallest Debian 12, and a package source in /packages. */
  minimal: [`--customize-hook=chroot "$1" sh -ec '${PACKAGE_SOURCE_SCRIPT}'`, "bookworm"],
};

export type RootName = keyof typeof ROOTS;

/** Runs a program outside the test hosts, and returns its output. */
export async function runOutside(program: string, args: readonly string[], cwd?: string): Promise<string> {
  const { stdout } = await promisify(execFile)(program, args, { cwd, maxBuffer: OUTPUT_BYTES_MAX });
  return stdout;
}

function succeeds(work: Promise<unknown>): Promise<boolean> {
  return work.then(
    () => true,
    () => false,
  );
}

/** Returns the path of a cache entry. A changed recipe gets a new entry, and an interrupted `create` leaves none. */
async function cached(
  name: string,
  recipe: unknown,
  create: (path: string) => Promise<unknown>,
): Promise<string> {
  const digest = createHash("sha256").update(JSON.stringify(recipe)).digest("hex");
  const path = join(CACHE, `${name}-${digest.slice(0, 12)}`);
  if (existsSync(path)) return path;

  const partial = `${path}.partial`;
  mkdirSync(CACHE, { recursive: true });
  rmSync(partial, { recursive: true, force: true });
  await create(partial);
  renameSync(partial, path);
  return path;
}

export async function installPrograms(): Promise<void> {
  const missing: string[] = [];
  for (const [program, packages] of Object.entries(PACKAGES)) {
    if (!(await succeeds(runOutside("sh", ["-c", `command -v ${program}`])))) missing.push(...packages);
  }
  if (missing.length === 0) return;

  await runOutside("apt-get", ["update", "-qq"]);
  await runOutside("apt-get", ["install", "-qq", "--no-install-recommends", ...missing]);
}

/** The directory of a root file system. Hosts share it, and never write to it. */
export function rootFileSystem(name: RootName): Promise<string> {
  const options = [
    "--quiet",
    "--mode=root",
    "--variant=minbase",
    "--dpkgopt=force-unsafe-io",
    "--dpkgopt=path-exclude=/usr/share/doc/*",
    "--dpkgopt=path-exclude=/usr/share/locale/*",
    ...ROOTS[name],
  ];
  // mmdebstrap mounts /proc and /dev in the new root. In a mount namespace, no mount can outlive it.
  return cached(name, options, (path) =>
    runOutside("unshare", ["--mount", "mmdebstrap", ...options, path, DEBIAN_MIRROR]),
  );
}

function condaEnvironment(name: string, packages: readonly string[]): Promise<string> {
  return cached(name, packages, (path) =>
    runOutside("micromamba", ["create", "-q", "-y", "-p", path, "-c", "conda-forge", ...packages]),
  );
}

export function kubernetesPrograms(): Promise<string> {
  return condaEnvironment("kubernetes", KUBERNETES_PACKAGES);
}

/** Debian has no S3 server. */
export function seaweedPrograms(): Promise<string> {
  return condaEnvironment("seaweed", ["seaweedfs=4.18"]);
}

/** The program is static, so that it runs on every host. */
export function compiledProgram(source: string): Promise<string> {
  return cached(basename(source, ".c"), readFileSync(source, "utf8"), (path) =>
    runOutside("cc", ["-std=c23", "-O2", "-static", "-o", path, source]),
  );
}

/** Builds the archive of a recorded release from the Git history, as docs/guide/install.md describes. */
export function recordedArchive(version: string, commit: string): Promise<string> {
  return cached(`touchmark-${version}`, commit, async (path) => {
    const source = `${path}.source`;
    rmSync(source, { recursive: true, force: true });
    await runOutside("git", ["clone", "--quiet", "--no-checkout", ROOT, source]);
    await runOutside("git", ["switch", "--quiet", "--detach", commit], source);

    // Vitest sets NODE_ENV, which would change the build of the web app.
    const pnpm = [
      "--unset=NODE_ENV",
      "npx",
      "--yes",
      `--package=${readManifest(source).packageManager}`,
      "--",
      "pnpm",
    ];
    await runOutside("env", [...pnpm, "install", "--frozen-lockfile"], source);
    await runOutside("env", [...pnpm, "release"], source);

    renameSync(join(source, `out/release/touchmark-${version}-linux-x64.tar.gz`), path);
    rmSync(source, { recursive: true });
  });
}

/** A file for `docker load`. Fails if the registry cannot be reached. */
export function pullImage(image: string): Promise<string> {
  return cached("image", image, (path) =>
    runOutside("skopeo", ["copy", "--quiet", `docker://${image}`, `docker-archive:${path}:${image}`]),
  );
}
