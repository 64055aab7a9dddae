import type { RefObject } from "preact";
import { useEffect, useState } from "preact/hooks";

/** Whether the element has been in the window. It is undefined until the browser has first checked. */
export function useSeen(element: RefObject<Element | null>): boolean | undefined {
  const [isSeen, setSeen] = useState<boolean>();
  useEffect(() => {
    const observer = new IntersectionObserver((entries) => {
      const isInWindow = entries.some((it) => it.isIntersecting);
      setSeen(isInWindow);
      if (isInWindow) observer.disconnect();
    });
    if (element.current) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return isSeen;
}
