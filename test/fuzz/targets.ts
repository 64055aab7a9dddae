import { CLIENT_TARGETS } from "../../packages/client/test/fuzz-targets.ts";
import { GATEWAY_TARGETS } from "../../packages/gateway/test/fuzz-targets.ts";
import { IMPORTER_TARGETS } from "../../packages/importer/test/fuzz-targets.ts";
import { INTEGRATIONS_TARGETS } from "../../packages/integrations/test/fuzz-targets.ts";
import { NODE_TARGETS } from "../../packages/operator/test/fuzz/targets.ts";
import { STANDARDS_TARGETS } from "../../packages/standards/test/fuzz-targets.ts";
import { FIELD_TARGETS } from "../../packages/tasks/test/fuzz-fields.ts";
import { TASKS_TARGETS } from "../../packages/tasks/test/fuzz-targets.ts";
import { DOMAIN_TARGETS } from "./domains.ts";

const TARGETS = [
  ...NODE_TARGETS,
  ...CLIENT_TARGETS,
  ...GATEWAY_TARGETS,
  ...INTEGRATIONS_TARGETS,
  ...STANDARDS_TARGETS,
  ...TASKS_TARGETS,
  ...IMPORTER_TARGETS,
  ...FIELD_TARGETS,
  ...DOMAIN_TARGETS,
];

export async function loadTargets(isQuick = false) {
  if (isQuick) return TARGETS;
  return [...TARGETS, (await import("../../packages/gateway/test/fuzz-opc-ua.ts")).OPC_UA_VALUE];
}
