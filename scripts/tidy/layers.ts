/** The three layers of ARCHITECTURE.md. A package imports only its own layer and those before it. */
const LAYERS = [
  { name: "chain", packages: ["core", "report", "consensus", "simulator", "engine", "light", "node"] },
  { name: "manufacturing", packages: ["state", "api", "client", "services", "operator"] },
  {
    name: "applications",
    packages: ["standards", "tasks", "importer", "agent", "integrations", "gateway", "devnet", "cli", "web"],
  },
];

export const LAYERED_PACKAGES = LAYERS.flatMap((it) => it.packages);

/** Takes a package or one of its entry points, such as `core/native`. Gives -1 for other code, such as `bench`. */
function levelOf(entry: string): number {
  return LAYERS.findIndex((it) => it.packages.some((name) => name === entry.split("/")[0]));
}

export function isInChainLayer(entry: string): boolean {
  return levelOf(entry) === 0;
}

/** Returns a message if `to` is in a higher layer than `from`. */
export function checkLayers(from: string, to: string): string | undefined {
  const [own, other] = [LAYERS[levelOf(from)], LAYERS[levelOf(to)]];
  if (own === undefined || other === undefined || levelOf(to) <= levelOf(from)) return undefined;
  return `${from} must not import ${to}: the ${own.name} layer cannot use the ${other.name} layer`;
}
