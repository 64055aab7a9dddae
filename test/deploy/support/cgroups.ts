/** Each test host has its own cgroups, because systemd and the container engines rearrange the ones that they see. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const CGROUPS = "/sys/fs/cgroup";
const IS_VERSION_2 = existsSync(join(CGROUPS, "cgroup.controllers"));

/** The directory of the process's cgroup in each mounted hierarchy. */
export function cgroupsOf(pid: number): readonly string[] {
  const lines = readFileSync(`/proc/${pid}/cgroup`, "utf8").trim().split("\n");
  const directories = lines.map((line) => {
    const [, controllers = "", path = ""] = line.split(":");
    const hierarchy = IS_VERSION_2 ? "" : controllers.replace("name=", "") || "unified";
    return join(CGROUPS, hierarchy, path);
  });
  return directories.filter((it) => existsSync(it));
}

/** In version 1, the limits of this process also apply to its hosts. Version 2 allows no children beside a process. */
export function parentCgroups(): readonly string[] {
  return IS_VERSION_2 ? [CGROUPS] : cgroupsOf(process.pid);
}

export function createCgroups(name: string): readonly string[] {
  return parentCgroups().map((parent) => {
    const directory = join(parent, name);
    mkdirSync(directory);

    // A new cpuset of version 1 is empty, and accepts no process.
    const inherited = ["cpuset.cpus", "cpuset.mems"].filter((it) => existsSync(join(parent, it)));
    for (const file of inherited) writeFileSync(join(directory, file), readFileSync(join(parent, file)));
    return directory;
  });
}

/** Fails while a process is left in the cgroup. */
export function removeCgroup(directory: string): void {
  if (!existsSync(directory)) return;
  const children = readdirSync(directory, { withFileTypes: true }).filter((it) => it.isDirectory());
  for (const child of children) removeCgroup(join(directory, child.name));
  rmdirSync(directory);
}

/** The start of a command line. The program that follows runs in the cgroups. */
export function inCgroups(directories: readonly string[]): readonly string[] {
  const moves = directories.map((it) => `echo 0 > '${it}/cgroup.procs'`);
  return ["sh", "-ec", [...moves, 'exec "$@"'].join("\n"), "sh"];
}
