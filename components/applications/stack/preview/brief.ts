import { printable } from "../../../common/advice";

/** Joins the first names of a list, and counts the others. */
export function briefly(names: readonly string[], limit: number): string {
  const listed = names.slice(0, limit).map(printable).join(", ");
  return names.length > limit ? `${listed} and ${names.length - limit} more` : listed;
}
