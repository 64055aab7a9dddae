/** Docker on a test host, with the images that the shipped files name. */
import { inject } from "vitest";
import { pullImage, rootFileSystem } from "./downloads.ts";
import { guideCommand } from "./guides.ts";
import type { Host } from "./host.ts";
import { BASE_IMAGE, type ImageName, SUBSTITUTES } from "./images.ts";
import { OPEN_FILES } from "./overrides.ts";
import type { Shell } from "./shell.ts";
import { RELEASE } from "./site.ts";

async function build({ root }: Host, image: string, dockerfile: string, context: string): Promise<void> {
  await root.run(`docker build --quiet --tag ${image} --file - ${context}`, dockerfile);
}

/** The host cannot reach Debian, so the base image gets a local source for the packages that deploy/Dockerfile needs. */
async function addBaseImage(host: Host): Promise<void> {
  const minimal = await rootFileSystem("minimal");
  if (inject("hasRegistry")) await host.root.run(`docker load --input ${await pullImage(BASE_IMAGE)}`);
  else await host.root.run(`tar --create --directory ${minimal} . | docker import - ${BASE_IMAGE}`);

  const dockerfile = `FROM ${BASE_IMAGE}
    COPY . /packages
    RUN rm -f /etc/apt/sources.list.d/* && echo 'deb [trusted=yes] file:/packages ./' > /etc/apt/sources.list`;
  await build(host, BASE_IMAGE, dockerfile, `${minimal}/packages`);
}

async function addImage(host: Host, image: ImageName): Promise<void> {
  if (inject("hasRegistry")) await host.root.run(`docker load --input ${await pullImage(image)}`);
  else await build(host, image, `FROM ${BASE_IMAGE}\n${SUBSTITUTES[image]}`, await rootFileSystem("server"));
}

export async function startDocker(host: Host, images: readonly ImageName[], flags = ""): Promise<void> {
  await host.root.start("dockerd", `dockerd --exec-opt native.cgroupdriver=cgroupfs ${flags}`);
  await host.root.until("docker version");

  await addBaseImage(host);
  for (const image of images) await addImage(host, image);
}

/** Builds the image `touchmark` from the installed release. */
export async function buildImage({ root }: Host): Promise<void> {
  await root.in(RELEASE).run(guideCommand("docs/guide/containers.md", "docker build"));
}

/** Waits until the chain advances and the container's validator votes. */
export async function untilContainerVotes(shell: Shell, container: string): Promise<void> {
  const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
  const address = `$(docker inspect --format '${format}' ${container})`;
  await shell.until(`curl --silent --show-error --fail-with-body http://${address}:7703/consensus`);
}

/** A Compose file that gives the services a limit of open files that this computer allows. */
export function openFilesOverride(services: readonly string[]): string {
  const entries = services.map((it) => [it, { ulimits: { nofile: OPEN_FILES } }]);
  return JSON.stringify({ services: Object.fromEntries(entries) });
}
