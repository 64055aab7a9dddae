/** The software bill of materials of the archive, in CycloneDX 1.6. It has no timestamp, so it is reproducible. */
import type { ThirdPartyPackage } from "../licences.ts";
import type { Manifest } from "./checkout.ts";
import type { Runtime } from "./runtime.ts";

/** The C and C++ libraries inside the binaries of npm packages, which no manifest declares. */
const COMPILED_IN: Readonly<Record<string, readonly (readonly [name: string, licence: string])[]>> = {
  "classic-level": [
    ["leveldb", "BSD-3-Clause"],
    ["snappy", "BSD-3-Clause"],
  ],
  "sodium-native": [["libsodium", "ISC"]],
  "zxing-wasm": [["zxing-cpp", "Apache-2.0"]],
  "occt-import-js": [["opencascade", "LGPL-2.1-only WITH OCCT-exception-1.0"]],
};
/** The entries of `process.versions` that are not libraries. */
const NOT_LIBRARIES = ["node", "modules", "napi", "cldr", "tz", "unicode"];
const SPDX_EXPRESSION = /^\(?[\w.+-]+(?: (?:AND|OR|WITH) [\w.+-]+)*\)?$/;

function licensesOf(licence: string): readonly object[] {
  return [SPDX_EXPRESSION.test(licence) ? { expression: licence } : { license: { name: licence } }];
}

function library({ name, version, licence }: ThirdPartyPackage) {
  const purl = `pkg:npm/${name.replace("@", "%40")}@${version}`;
  const components = COMPILED_IN[name]?.map(([inner, innerLicence]) => ({
    type: "library",
    name: inner,
    licenses: licensesOf(innerLicence),
  }));
  return { type: "library", "bom-ref": purl, name, version, purl, licenses: licensesOf(licence), components };
}

function platform({ name, version, licence, versions }: Runtime) {
  const purl = `pkg:generic/${name}@${version}`;
  const cpe = `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:-:*:*:*`;
  const components = Object.entries(versions)
    .filter(([inner, innerVersion]) => !NOT_LIBRARIES.includes(inner) && innerVersion !== "")
    .map(([inner, innerVersion]) => ({ type: "library", name: inner, version: innerVersion }));
  const licenses = licensesOf(licence);
  return { type: "platform", "bom-ref": purl, name, version, purl, cpe, licenses, components };
}

/** Listed at the top level, because some scanners ignore nested components. */
function componentsOfRelease(sbom: string): readonly { readonly "bom-ref": string }[] {
  const { metadata, components } = JSON.parse(sbom);
  return [{ ...metadata.component, "bom-ref": "previous-release" }, ...components];
}

export function sbomOf(
  product: Manifest,
  runtime: Runtime,
  packages: readonly ThirdPartyPackage[],
  previousSbom: string | undefined,
): string {
  const { name, version, description, license } = product;
  const previous = previousSbom === undefined ? [] : componentsOfRelease(previousSbom);
  const all = [platform(runtime), ...packages.map(library), ...previous];
  const components = [...new Map(all.map((it) => [it["bom-ref"], it])).values()];
  const licenses = license === undefined ? [] : licensesOf(license);
  const sbom = {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: { component: { type: "application", "bom-ref": name, name, version, description, licenses } },
    components,
    dependencies: [{ ref: name, dependsOn: components.map((it) => it["bom-ref"]) }],
  };
  return `${JSON.stringify(sbom, undefined, 2)}\n`;
}
