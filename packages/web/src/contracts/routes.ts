import type { PageRoute } from "../ui/route.ts";

export const CONTRACT_ROUTES: readonly PageRoute[] = [
  { path: "/contracts", load: async () => (await import("./contracts-page.tsx")).ContractsPage },
  { path: "/contracts/new", load: async () => (await import("./new-contract-page.tsx")).NewContractPage },
  { path: "/contracts/:contract", load: async () => (await import("./contract-page.tsx")).ContractPage },
];
