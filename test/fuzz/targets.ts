import { CLIENT_TARGETS } from "../../packages/client/test/fuzz-targets.ts";
import { GATEWAY_TARGETS } from "../../packages/gateway/test/fuzz-targets.ts";
import { INTEGRATIONS_TARGETS } from "../../packages/integrations/test/fuzz-targets.ts";
import { NODE_TARGETS } from "../../packages/operator/test/fuzz/targets.ts";
import { STANDARDS_TARGETS } from "../../packages/standards/test/fuzz-targets.ts";
import { TASKS_TARGETS } from "../../packages/tasks/test/fuzz-targets.ts";

export const TARGETS = [
  ...NODE_TARGETS,
  ...CLIENT_TARGETS,
  ...GATEWAY_TARGETS,
  ...INTEGRATIONS_TARGETS,
  ...STANDARDS_TARGETS,
  ...TASKS_TARGETS,
];
