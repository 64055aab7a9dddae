import { closestMatch } from "@touchmark/core";
import { ROLES, type Role } from "@touchmark/state";
import { usageError } from "../terminal/errors.ts";

export function parseRole(text: string): Role {
  const role = ROLES.find((it) => it.toLowerCase() === text.toLowerCase());
  if (role !== undefined) return role;
  const suggestion = closestMatch(text, ROLES);
  const hint = suggestion === undefined ? "" : ` (did you mean ${suggestion}?)`;
  throw usageError(`unknown role ${JSON.stringify(text)}${hint}`, `Choose from ${ROLES.join(", ")}.`);
}
