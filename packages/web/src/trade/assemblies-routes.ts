import type { PageRoute } from "../ui/route.ts";

export const ASSEMBLY_ROUTES: readonly PageRoute[] = [
  { path: "/assemblies", load: async () => (await import("./assemblies-page.tsx")).AssembliesPage },
];
