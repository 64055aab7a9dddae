import { Moon, Sun } from "lucide-preact";
import { useState } from "preact/hooks";
import { Button } from "./button.tsx";

const STORAGE_KEY = "touchmark.theme";

/** Applies the user's choice. Without one, the page follows the system. */
export function applyTheme(): void {
  const theme = localStorage.getItem(STORAGE_KEY);
  if (theme !== null) document.documentElement.dataset["theme"] = theme;
}

function isDarkTheme(): boolean {
  const { theme } = document.documentElement.dataset;
  return theme === undefined ? matchMedia("(prefers-color-scheme: dark)").matches : theme === "dark";
}

export function ThemeButton() {
  const [isDark, setDark] = useState(isDarkTheme);
  const other = isDark ? "light" : "dark";
  const toggle = (): void => {
    localStorage.setItem(STORAGE_KEY, other);
    applyTheme();
    setDark(!isDark);
  };
  return (
    <Button variant="quiet" icon={isDark ? Sun : Moon} label={`Use the ${other} theme`} onClick={toggle} />
  );
}
