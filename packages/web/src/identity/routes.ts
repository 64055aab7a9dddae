import type { PageRoute } from "../ui/route.ts";

export const loadSignInPage = async () => (await import("./sign-in-page.tsx")).SignInPage;

export const MEMBERSHIP_ROUTES: readonly PageRoute[] = [
  { path: "/join", load: async () => (await import("./join-page.tsx")).JoinPage },
  { path: "/sign-in", load: loadSignInPage },
  { path: "/account", load: async () => (await import("./account-page.tsx")).AccountPage },
  { path: "/registrar", load: async () => (await import("./registrar-page.tsx")).RegistrarPage },
];
