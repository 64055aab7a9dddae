import type { StaffDomain } from "../../staff/domain.ts";
import { scene, story } from "../../staff/hostile-scenes.ts";

export const remanufactureStaff: StaffDomain = {
  *scenes() {
    const sale = story("core-remanufactured.story", "core.return");
    const refund = scene(sale, "Mia", { kind: "core.refund", deposit: sale.id("first") });
    yield ["a core deposit is refunded although no core came back", refund];
  },
};
