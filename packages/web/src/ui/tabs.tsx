import { useLocation } from "preact-iso";
import "./tabs.css";

interface TabsProps {
  readonly label: string;
  /** Without `isCurrent`, the current tab is the one whose `href` is the page's path. */
  readonly tabs: readonly { readonly href: string; readonly label: string; readonly isCurrent?: boolean }[];
}

/** Each tab is a link, so it can be bookmarked and the back button works. */
export function Tabs({ label, tabs }: TabsProps) {
  const { path } = useLocation();
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(({ href, label: text, isCurrent = href === path }) => (
        <a href={href} aria-current={isCurrent ? "page" : undefined}>
          {text}
        </a>
      ))}
    </nav>
  );
}

interface View {
  readonly name: string;
  readonly label: string;
}

/** The view that the query parameter `show` names, or else the first one, and a tab for each view. */
export function useViews<Views extends readonly [View, ...View[]]>(views: Views) {
  const { path, query } = useLocation();
  const view: Views[number] = views.find((it) => it.name === query["show"]) ?? views[0];
  const tabs = views.map((it) => ({
    href: `${path}?show=${it.name}`,
    label: it.label,
    isCurrent: it === view,
  }));
  return [view, tabs] as const;
}
