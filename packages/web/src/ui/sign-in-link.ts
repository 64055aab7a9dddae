/** The sign-in page, which then returns to the current page. */
export function signInLink(): string {
  const { pathname, search, hash } = location;
  return `/sign-in?${new URLSearchParams({ next: pathname + search })}${hash}`;
}
