/** The configuration that is built into a static passport. */
import { list, text, tuple, type ValueOf } from "@touchmark/core";
import { trustPoint } from "@touchmark/light";

/** The id of the element that holds the configuration as JSON. */
export const STATIC_CONFIG_ID = "passport-config";
export const STATIC_NODES_MAX = 8;

export const staticPassportConfig = tuple({
  trusted: trustPoint,
  /** The URLs of the nodes to try, in order. They are not trusted. */
  nodes: list(text(1, 512), 0, STATIC_NODES_MAX),
});
export type StaticPassportConfig = ValueOf<typeof staticPassportConfig>;
