// SPDX-License-Identifier: Apache-2.0
//
// Groups C++ sources that can share a translation unit: none mentions a name that is private to an
// earlier one, so none can pick up its overloads. The scan relies on clang-format, which starts
// declarations at namespace scope in the first column.
import fs from "node:fs";

// Half of the code in a small batch is templates that other batches compile too. Tests are longer
// and change more often, so their batches are smaller.
const BATCH_SIZE = 64;
const TEST_BATCH_SIZE = 32;
const LIBRARIES = fs.existsSync("src") ? fs.readdirSync("src") : [];
const INCLUDE_ROOTS = ["", ...LIBRARIES.flatMap((name) => [`src/${name}/`, `src/${name}/include/`])];
const LITERAL_OR_COMMENT = /R"(\w*)\([^]*?\)\1"|"(?:\\.|[^"\\\n])*"|'(?:\\.\w*|[^'\\\n])'|\/\/.*|\/\*[^]*?\*\//g;
const ANONYMOUS_NAMESPACE = /^namespace \{$[^]*?^\} {2}\/\/ namespace$/gm;
const NAMED_NAMESPACE = /^namespace ([\w:]+) \{$[^]*?^\} {2}\/\/ namespace \1$/gm;
const AFFECTS_LATER_FILES = /^#(define|undef|pragma)|^using namespace (?!\S*literals;)/m;

/**
 * @typedef {object} Source
 * @property {Set<string>} declared Names at namespace scope.
 * @property {string[]} hidden Those that other files must not see, and `main`.
 * @property {Set<string>} mentioned Unqualified identifiers.
 * @property {string[]} imports Its using-declarations and namespace aliases.
 * @property {Map<string, string>} aliases Its type aliases at namespace scope: the type of each name.
 * @property {string[]} namespaces
 * @property {string[]} includes
 * @property {boolean} hasGlobalCode It declares something outside its named namespaces.
 * @property {boolean} opensNamespaces It has a using-directive, through which it may see any name.
 * @property {boolean} mustBeLast
 */

/** @type {(text: string, pattern: RegExp) => string[]} */
const captures = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1]);

/** @type {(code: string) => string[]} */
function declarations(code) {
  const names = captures(code, /^((?!namespace|static_assert|[A-Z_]+\()[\w[][^;{]*[;{])/gm).flatMap((head) => {
    let text = head.replace(/\[\[.*?\]\]/g, "");
    while (/<[^<>]*>/.test(text)) {
      text = text.replace(/<[^<>]*>/g, " ");
    }
    const name = text.match(/\b(?:struct|class|union|enum) (?!class)([\w:]+)|(operator|[\w:~]+(?=\s*[(={[;]))/);
    return name ? [name[1] ?? name[2]] : [];
  });
  const enumerators = captures(code, /^enum (?!class)[^{;]*\{([^}]*)/gm).flatMap((body) => captures(body, /\b(k\w+)/g));
  return [...names, ...enumerators].filter((name) => !name.includes("::"));
}

/** @type {Map<string, Source>} */
const scanned = new Map();

/** @type {(file: string) => Source} */
function scan(file) {
  let source = scanned.get(file);
  if (!source) {
    const text = fs.readFileSync(file, "utf8");
    const code = text.replace(LITERAL_OR_COMMENT, (match) => (match === "// namespace" ? match : " "));
    const internal = [...(code.match(ANONYMOUS_NAMESPACE) ?? []), ...(code.match(/^(static|const|using|int main\b)[^;{]*./gm) ?? [])];
    const hidden = internal.flatMap(declarations).filter((name) => name !== "operator");
    source = {
      declared: new Set(declarations(code)),
      hidden,
      mentioned: new Set(captures(code.replace(/^#include.*/gm, ""), /(?<!\.|->|::)\b(\w+)/g)),
      imports: code.match(/^(using [\w:]+|namespace \w+ = .*);/gm) ?? [],
      aliases: new Map([...code.matchAll(/^using (\w+) = (\w+::.*);/gm)].map(([, name, type]) => [name, type])),
      namespaces: captures(code, /^namespace ([\w:]+) \{/gm),
      includes: captures(text, /^#include "(.*)"/gm).flatMap((name) => INCLUDE_ROOTS.map((root) => root + name)).filter(fs.existsSync),
      hasGlobalCode: /^\w/m.test(text.replace(NAMED_NAMESPACE, "")),
      opensNamespaces: /using namespace (?!\S*literals;)/.test(code),
      mustBeLast: AFFECTS_LATER_FILES.test(code) || internal.flatMap(declarations).includes("operator"),
    };
    scanned.set(file, source);
  }
  return source;
}

/** @type {Map<string, Set<string>>} */
const included = new Map();

/** @type {(file: string) => Set<string>} */
function headersOf(file) {
  const headers = included.get(file) ?? new Set(scan(file).includes);
  if (!included.has(file)) {
    headers.forEach((header) => scan(header).includes.forEach((next) => headers.add(next)));
    included.set(file, headers);
  }
  return headers;
}

/** @type {(owner: Source, other: Source) => string[]} Two files may repeat an alias. */
const hiddenFrom = (owner, other) =>
  owner.hidden.filter((name) => !owner.aliases.has(name) || owner.aliases.get(name) !== other.aliases.get(name));

/** @type {(inner: Source, outer: Source) => boolean} Whether `inner` finds names of `outer` unqualified. */
const within = (inner, outer) => outer.namespaces.length === 0 ||
  outer.namespaces.some((scope) => inner.namespaces.some((own) => `${own}::`.startsWith(`${scope}::`)));

/** @type {(earlier: string, later: string) => boolean} */
function conflict(earlier, later) {
  const [first, second] = [scan(earlier), scan(later)];
  /** @type {(file: string, other: string) => Source[]} The headers that only `other` reads and that have a name of `file`. */
  const redeclaring = (file, other) => {
    const own = headersOf(file);
    return [...headersOf(other)].filter((header) => !own.has(header)).map(scan)
      .filter((header) => scan(file).hidden.some((name) => header.declared.has(name) && hiddenFrom(scan(file), header).includes(name)));
  };
  const imported = captures(first.imports.filter((line) => !second.imports.includes(line)).join(), /(\w+)(?: = .*?)?;/g);
  const isInScope = first.hasGlobalCode || second.opensNamespaces || within(second, first) || within(first, second);
  return first.mustBeLast || (isInScope && [...hiddenFrom(first, second), ...imported].some((name) => second.mentioned.has(name))) ||
    redeclaring(earlier, later).some((header) => within(header, first) || within(first, header)) ||
    redeclaring(later, earlier).length > 0;
}

/**
 * Includes are resolved from the current directory, the repository's root.
 * @param {string[]} files
 * @param {number} [limit] The most files in a batch, in place of the usual number.
 * @returns {string[][]} Each batch must be compiled in its order.
 */
export function batches(files, limit) {
  const size = limit ?? (files.some((file) => file.endsWith("_test.cc")) ? TEST_BATCH_SIZE : BATCH_SIZE);
  /** @type {string[][]} */
  const result = Array.from({ length: Math.ceil(files.length / size) }, () => []);
  const share = files.length / result.length;
  /** @type {(batch: string[], file: string) => boolean} */
  const insert = (batch, file) => {
    const at = batch.findLastIndex((other) => conflict(file, other)) + 1;
    const fits = batch.slice(0, at).every((other) => !conflict(other, file));
    if (fits) {
      batch.splice(at, 0, file);
    }
    return fits;
  };
  for (const file of files) {
    // Exceeding a batch's share of the files costs less than opening another batch.
    const candidates = [...result.filter((batch) => batch.length < share), ...result.filter((batch) => batch.length >= share)];
    if (!candidates.some((batch) => insert(batch, file))) {
      result.push([file]);
    }
  }
  return result;
}
