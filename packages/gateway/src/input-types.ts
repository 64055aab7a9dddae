import type { ConfigureInput } from "./machine-data/input.ts";

/** The inputs by their `type` in the configuration. Each is loaded on demand, because its library may be large. */
export const INPUT_TYPES: Readonly<Record<string, () => Promise<ConfigureInput>>> = {
  mtconnect: async () => (await import("./inputs/mtconnect/input.ts")).configureMtconnect,
  mqtt: async () => (await import("./inputs/mqtt/input.ts")).configureMqtt,
  octoprint: async () => (await import("./inputs/octoprint/input.ts")).configureOctoPrint,
  "opc-ua": async () => (await import("./inputs/opc-ua/input.ts")).configureOpcUa,
};
