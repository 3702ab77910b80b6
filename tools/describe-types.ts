/** Makes the package's reference from the docstrings of its types. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import ts from "typescript";

const ROOT = path.resolve(__dirname, "..");
const COMPONENTS = path.join(ROOT, "components");

/** A chapter, with the types that it begins with. Each type is followed by the types that it uses. */
interface Chapter {
  readonly title: string;
  readonly types: readonly string[];
}
const CHAPTERS: readonly Chapter[] = [
  { title: "Arguments of a cluster", types: ["SwarmClusterArgs"] },
  { title: "Outputs of a cluster", types: ["SwarmCluster", "outputsOf"] },
  { title: "A stack of services", types: ["SwarmStack", "SwarmStackArgs"] },
  { title: "An ingress", types: ["SwarmIngress", "SwarmIngressArgs"] },
  { title: "A whole program", types: ["swarmFromConfig", "ProgramOptions"] },
  { title: "A cluster in another stack", types: ["clusterFromStack", "ClusterOutputs"] },
  { title: "A swarm of hosts of your own", types: ["Swarm", "SwarmArgs"] },
  { title: "Errors", types: ["InvalidArgsError", "UserError"] },
];

const HEAD = `# Reference

These are all settings and outputs, generated from the package's types, and the rules for [how a release is judged](#how-a-release-is-judged). An \`Input\` is a value, or another resource's output.

| in \`Pulumi.prod.yaml\` | see |
| --- | --- |
| \`shop:region\`, \`shop:managers\` and the cluster's other keys | [SwarmClusterArgs](#swarmclusterargs) |
| each entry of \`shop:stacks\` | [SwarmStackArgs](#swarmstackargs), without \`cluster\` |
| \`shop:ingress\` | [SwarmIngressArgs](#swarmingressargs), without \`cluster\` |
| \`shop:name\` | the prefix of every hostname, by default \`swarm\`. It cannot be changed |

"A change" says what \`pulumi up\` does if you change the argument of a running cluster:

- **applied**: the running cluster gets it.
- **for new nodes**: running nodes stay as they are, until you [replace them](operate.md#replace-nodes).
- **refused**: the preview fails, and nothing is changed. [Operate](operate.md#what-cannot-change) says what to do instead.
`;

/** The page's last chapter is written by hand, in the page itself. */
const HAND_WRITTEN = "## How a release is judged";

function handWrittenChapter(): string {
  const page = readFileSync(path.join(ROOT, "docs/reference.md"), "utf8");
  const start = page.indexOf(`\n${HAND_WRITTEN}\n`);
  if (start < 0) throw new Error(`docs/reference.md lacks "${HAND_WRITTEN}": restore that chapter from Git`);
  return page.slice(start);
}

/** Returns the page, in Markdown. */
export function reference(): string {
  const entries = [path.join(COMPONENTS, "index.ts")];
  const config = ts.readConfigFile(path.join(ROOT, "tsconfig.json"), file => ts.sys.readFile(file));
  const { options } = ts.parseJsonConfigFileContent({ ...config.config, include: entries }, ts.sys, ROOT);
  return new Page(ts.createProgram(entries, options), entries).text() + handWrittenChapter();
}

/** The parts of a docstring. */
interface Doc {
  readonly text: string;
  readonly byDefault?: string;
  /** What a change does to a running cluster. That of a type counts for its properties. */
  readonly change?: string;
  readonly example?: string;
  readonly throws?: string;
}

class Page {
  private readonly checker: ts.TypeChecker;
  private readonly exported: ReadonlyMap<string, ts.Symbol>;
  private readonly described = new Set<string>();
  private readonly sections: string[] = [];

  public constructor(program: ts.Program, entries: readonly string[]) {
    this.checker = program.getTypeChecker();
    const symbols = entries.flatMap(entry => {
      const module = this.checker.getSymbolAtLocation(program.getSourceFile(entry) as ts.Node);
      if (!module) throw new Error(`${entry} exports nothing`);
      return this.checker.getExportsOfModule(module);
    });
    this.exported = new Map(symbols.map(symbol => [symbol.name, this.original(symbol)]));
  }

  public text(): string {
    for (const { title, types } of CHAPTERS) {
      this.sections.push(`## ${title}\n`);
      for (const type of types) this.describe(type);
    }
    return [HEAD, ...this.sections].join("\n");
  }

  /** Adds a type, and the types that it uses, unless they are described already. */
  private describe(name: string): void {
    const symbol = this.exported.get(name);
    const declaration = symbol?.declarations?.[0];
    if (!symbol || !declaration) throw new Error(`the package does not export ${name}`);
    if (this.described.has(name) || isChoice(symbol)) return;
    this.described.add(name);
    const { text, example, throws, change } = this.docOf(symbol);
    const lines = [`### ${name}\n`, text, ""];
    if (throws) lines.push(`It throws: ${throws}`, "");
    if (example) lines.push("```ts", example, "```", "");
    const parents = this.linked(heritageOf(declaration));
    if (parents.length > 0) lines.push(`It extends ${parents.map(link).join(" and ")} with:`, "");
    const named = new Set(parents);
    const isOutput = ts.isClassDeclaration(declaration) || /(Outputs?|Children|Fault)$/.test(name);
    const members = membersOf(declaration).flatMap(node => {
      const property = this.checker.getSymbolAtLocation(node.name);
      return property ? [{ node, name: property.name, doc: this.docOf(property) }] : [];
    });
    const hasChanges = members.some(({ doc }) => doc.change ?? change);
    const head = [
      "name",
      "type",
      ...(isOutput ? [] : ["default"]),
      ...(hasChanges ? ["a change"] : []),
      "meaning",
    ];
    if (members.length > 0) lines.push(row(head), row(head.map(() => "---")));
    for (const { node, name: key, doc } of members) {
      const type = this.typeText(node);
      const more = this.linked(type);
      const meaning = [doc.text, more.length > 0 ? `See ${more.map(link).join(", ")}.` : ""].join(" ").trim();
      const orElse = doc.byDefault ?? (node.questionToken ? "none" : "**required**");
      const effect = hasChanges ? [doc.change ?? change ?? "see its keys"] : [];
      lines.push(row([`\`${key}\``, `\`${type}\``, ...(isOutput ? [] : [orElse]), ...effect, meaning]));
      for (const word of more) named.add(word);
    }
    this.sections.push(`${lines.join("\n").trimEnd()}\n`);
    for (const other of named) this.describe(other);
  }

  /** Returns the package's types that a text names. */
  private linked(text: string): string[] {
    const names = [...text.matchAll(/\b[A-Z]\w+/g)].map(([name]) => name);
    return [...new Set(names)].filter(name => {
      const symbol = this.exported.get(name);
      return symbol !== undefined && !isChoice(symbol);
    });
  }

  /** Returns a property's type as people write it, with its choices spelt out. */
  private typeText(node: Member): string {
    return (node.type?.getText() ?? this.checker.typeToString(this.checker.getTypeAtLocation(node)))
      .replace(/\/\*\*[^]*?\*\//g, "")
      .replace(/\s+/g, " ")
      .replaceAll("pulumi.", "")
      .replaceAll("readonly ", "")
      .replace(/Input<Input<([^<>]+)>\[\]>/g, "Input<$1[]>")
      .replace("WordOrNumber", "string | number")
      .replace(/\b[A-Z]\w+\b/g, name => this.choices(name) ?? name);
  }

  /** Returns the values of an enumeration: `"active" | "pause"`. */
  private choices(name: string): string | undefined {
    const symbol = this.exported.get(name);
    if (!symbol || !isChoice(symbol)) return undefined;
    const type = this.checker.getDeclaredTypeOfSymbol(symbol);
    const words = type.isUnion() ? type.types : [type];
    return words.map(word => this.checker.typeToString(word)).join(" | ");
  }

  private docOf(symbol: ts.Symbol): Doc {
    const text = ts.displayPartsToString(symbol.getDocumentationComment(this.checker));
    const tags = new Map(
      symbol
        .getJsDocTags(this.checker)
        .map(({ name, text: parts }) => [name, ts.displayPartsToString(parts)]),
    );
    const byDefault = plain(tags.get("default") ?? "");
    return {
      text: plain(text),
      ...(byDefault ? { byDefault: quoted(byDefault) } : {}),
      change: tags.get("change"),
      example: tags.get("example")?.trim(),
      throws: tags.has("throws") ? plain(tags.get("throws") ?? "") : undefined,
    };
  }

  /** Returns the symbol that an export stands for. */
  private original(symbol: ts.Symbol): ts.Symbol {
    return symbol.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(symbol) : symbol;
  }
}

type Member = (ts.PropertyDeclaration | ts.PropertySignature | ts.GetAccessorDeclaration) & {
  readonly name: ts.PropertyName;
};

/** Returns the public properties of a class, or all properties that an interface itself has. */
function membersOf(declaration: ts.Declaration): Member[] {
  if (!ts.isInterfaceDeclaration(declaration) && !ts.isClassDeclaration(declaration)) return [];
  const hidden = ts.ModifierFlags.Private | ts.ModifierFlags.Protected;
  return [...declaration.members].filter(
    (node): node is Member =>
      (ts.isPropertySignature(node) || ts.isPropertyDeclaration(node) || ts.isGetAccessor(node)) &&
      !(ts.getCombinedModifierFlags(node) & hidden),
  );
}

/** Returns the part of an interface that names the types it extends. */
function heritageOf(declaration: ts.Declaration): string {
  if (!ts.isInterfaceDeclaration(declaration)) return "";
  return (declaration.heritageClauses ?? []).map(clause => clause.getText()).join(" ");
}

function isChoice(symbol: ts.Symbol): boolean {
  return (symbol.flags & ts.SymbolFlags.TypeAlias) !== 0;
}

/** Joins the lines of each paragraph, and keeps the paragraphs. */
function plain(text: string): string {
  return text
    .replace(/\{@link (\w+)\}/g, "`$1`")
    .split(/\n\s*\n/)
    .map(paragraph => paragraph.replace(/\s+/g, " ").trim())
    .filter(paragraph => paragraph !== "")
    .join("\n\n");
}

/** Puts a value in backticks, and leaves words as they are. */
function quoted(text: string): string {
  return text.replace(/^("[^"]*"|\[[^\]]*\]|\{[^}]*\}|\d+|true|false)(?=\s|$)/, "`$1`");
}

function row(cells: readonly string[]): string {
  return `| ${cells.map(cell => cell.replaceAll("|", "\\|").replaceAll("\n\n", "<br><br>")).join(" | ")} |`;
}

function link(type: string): string {
  return `[${type}](#${type.toLowerCase()})`;
}
