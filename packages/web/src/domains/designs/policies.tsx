import type { Version } from "@touchmark/state";
import { Globe, Lock, ShieldCheck } from "lucide-preact";
import { Badge } from "../../ui/badge.tsx";

export const POLICIES = [
  {
    value: "open",
    label: "Open",
    icon: Globe,
    tone: "success",
    hint: "The file is public. Any maker may make it.",
  },
  {
    value: "licensed",
    label: "Licensed",
    icon: ShieldCheck,
    tone: "info",
    hint: "The file is encrypted. Any maker may take a licence and make it.",
  },
  {
    value: "private",
    label: "Private",
    icon: Lock,
    tone: "neutral",
    hint: "It is not in the catalogue, and its file is encrypted. Only makers that the designer licenses may make it.",
  },
] as const;

export const REMIX_RULES: readonly { readonly value: Version["remix"]; readonly label: string }[] = [
  { value: "open", label: "Any designer" },
  { value: "approval", label: "Approved designers" },
  { value: "none", label: "Only the owner" },
];

export const LICENCES = [
  { value: "CC-BY-4.0", label: "Creative Commons Attribution" },
  { value: "CC-BY-SA-4.0", label: "Creative Commons Attribution-ShareAlike" },
  { value: "CERN-OHL-S-2.0", label: "CERN Open Hardware, strongly reciprocal" },
  { value: "CC0-1.0", label: "Public domain (CC0)" },
];

export function policyOf(value: string | undefined) {
  return POLICIES.find((it) => it.value === value);
}

export function PolicyBadge({ policy }: { readonly policy: string }) {
  const known = policyOf(policy);
  if (known === undefined) return null;
  return (
    <Badge tone={known.tone}>
      <known.icon size={12} />
      {known.label}
    </Badge>
  );
}
