// Finds the web APIs that scripts use. It asks TypeScript, because only types tell a URLSearchParams' size from a Map's.

import { SyntaxKind } from "typescript/unstable/ast";
import { API } from "typescript/unstable/sync";
import { entryOf, lacking } from "./support.mjs";

/** The names of all interfaces and members that some browser lacks. Asking TypeScript about every name would be slow. */
const suspects = new Set();
for (const group of ["api", "javascript.builtins", "javascript.builtins.Intl"]) {
  for (const [owner, members] of Object.entries(entryOf(group))) {
    if (lacking(`${group}.${owner}`).length > 0) suspects.add(owner);
    for (const member of Object.keys(members)) {
      if (lacking(`${group}.${owner}.${member}`).length > 0) suspects.add(member.replace(/_static$/, ""));
    }
  }
}

const isFromLibrary = (symbol) => symbol?.declarations.some(({ path }) => /\/lib\.[\w.]+\.d\.ts$/.test(path));

/** Returns MDN's names for a type and for all that it extends. */
function namesOf(checker, type) {
  if (type.isUnionType() || type.isIntersectionType()) return type.getTypes().flatMap((part) => namesOf(checker, part));
  const apparent = checker.getApparentType(type);
  const declared = apparent.isTypeReference() ? apparent.getTarget() : apparent;
  const bases = declared.isClassOrInterface() ? checker.getBaseTypes(declared) : [];
  const name = (declared.getSymbol()?.name ?? "").replace(/^Readonly|Constructor$/g, "");
  return [name.replace(/^(Big)?(Int|Uint|Float)\d+\w*Array$/, "TypedArray"), name, ...bases.flatMap((base) => namesOf(checker, base))];
}

/** Returns the keys that MDN may have for an identifier. The most specific one comes first. */
function keysOf(checker, node) {
  const { parent, text } = node;
  const globals = [`api.${text}`, `api.Window.${text}`, `javascript.builtins.${text}`];
  const isMember = parent.kind === SyntaxKind.PropertyAccessExpression && parent.name === node;
  const isDestructured = parent.parent.kind === SyntaxKind.ObjectBindingPattern && (parent.propertyName ?? parent.name) === node;
  if (!isMember && !isDestructured) return isFromLibrary(checker.getSymbolAtLocation(node)) ? globals : [];

  const owner = isMember ? parent.expression : parent.parent;
  const type = checker.getNonNullableType(checker.getTypeAtLocation(owner));
  if (!isFromLibrary(checker.getPropertyOfType(checker.getApparentType(type), text))) return [];
  const names = namesOf(checker, type);
  const members = names.flatMap((name) => [`api.${name}`, `javascript.builtins.${name}`, `javascript.builtins.Intl.${name}`]);
  const isGlobal = names.includes("Window") || names.includes("globalThis");
  return [
    `api.${owner.text}.${text}_static`,
    ...members.map((key) => `${key}.${text}`),
    ...(owner.text === "Intl" ? [`javascript.builtins.Intl.${text}`] : []),
    ...(isGlobal ? globals : []),
  ];
}

/** Returns the uses in a file as { key, offset }. Types leave no trace in the page, so they do not count. */
function usesInFile(checker, file) {
  const uses = [];
  const visit = (node) => {
    if (node.kind >= SyntaxKind.FirstTypeNode && node.kind <= SyntaxKind.LastTypeNode) return;
    if (node.kind === SyntaxKind.Identifier && suspects.has(node.text)) {
      uses.push({ key: keysOf(checker, node).find(entryOf), offset: node.end });
    }
    // The bundler cannot translate this syntax.
    if (node.kind === SyntaxKind.RegularExpressionLiteral && /\(\?<[=!]/.test(node.text)) {
      uses.push({ key: "javascript.regular_expressions.lookbehind_assertion", offset: node.end });
    }
    node.forEachChild(visit);
  };
  visit(file);
  return uses.filter(({ key }) => key !== undefined);
}

/** Returns the uses in the files of a tsconfig.json as { path, key, offset }. isWanted chooses the files by their path. */
export function scriptUses(config, isWanted) {
  const api = new API();
  try {
    const { checker, program, rootFiles } = api.updateSnapshot({ openProjects: [config] }).getProject(config);
    return rootFiles
      .filter(isWanted)
      .flatMap((path) => usesInFile(checker, program.getSourceFile(path)).map((use) => ({ path, ...use })));
  } finally {
    api.close();
  }
}
