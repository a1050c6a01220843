// SPDX-License-Identifier: Apache-2.0
//
// node write_charts.mjs REPORT.html DIR svg|png: each chart of a page as SVG, and with `png` also as
// PNG where rsvg-convert is installed. Everything it needs is in the page: library, charts, colours,
// fonts and data.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import vm from "node:vm";
import { inflateSync } from "node:zlib";

const kWidth = 860;
const kScale = 2; // PNG pixels for each of the SVG
const kTitle = 44; // px above the chart, and for each line of the caption:
const kLine = 18;
const kKeyLine = 100; // characters

const [pagePath, folder, format] = process.argv.slice(2);
const page = readFileSync(pagePath, "utf8");

function script(id) {
  const begin = page.indexOf(">", page.indexOf(`id="${id}"`)) + 1;
  return page.slice(begin, page.indexOf("</script>", begin));
}

vm.runInThisContext(script("libraries"));
const { figures, parts } = vm.runInThisContext(`${script("charts")}; ({ figures, parts })`);

// The first value of a property is that of the light page.
const colours = new Map();
for (const [, name, value] of page.matchAll(/^ *(--[\w-]+): (#\w+);$/gm)) {
  if (!colours.has(name)) colours.set(name, value);
}
// What draws the PNG knows neither var() nor color-mix().
const mixed = (_, a, share, b) => "#" + [1, 3, 5].map((at) => {
  const [from, to] = [b, a].map((colour) => parseInt(colour.slice(at, at + 2), 16));
  return Math.round(from + (to - from) * (share / 100)).toString(16).padStart(2, "0");
}).join("");
const painted = (svg) => svg.replace(/var\((--[\w-]+)\)/g, (_, name) => colours.get(name))
  .replace(/color-mix\(in srgb, (#\w+) (\d+)%, (#\w+)\)/g, mixed);

// What only a pointer finds is not for a file.
function still(spec) {
  spec.vconcat?.forEach(still);
  spec.hconcat?.forEach(still);
  if (spec.layer) {
    spec.layer = spec.layer.filter((layer) => layer.mark !== parts.invisible && !layer.params);
  }
  return spec;
}

const wrapped = (caption) =>
  (caption.match(/.{1,125}(\s|$)/g) ?? []).map((line) => line.trim());

// The page has a chart's key beside it, so a file must carry its own.
function withKey(compiled, keys) {
  if (keys.length < 2) return compiled;
  const longest = Math.max(...keys.map(({ label }) => label.length));
  const columns = Math.max(1, Math.min(5, Math.floor(kKeyLine / (longest + 4))));
  if (compiled.autosize === "none") {
    compiled.padding.bottom += kLine * (1 + Math.ceil(keys.length / columns));
  }
  const scale = { name: "key", type: "ordinal", domain: keys.map(({ label }) => label),
                  range: keys.map(({ colour }) => colour) };
  const legend = { fill: "key", orient: "bottom", direction: "horizontal", columns, offset: 12,
                   symbolType: "square", labelLimit: 2 * kWidth, labelFontSize: 13, labelColor: "var(--ink)" };
  return { ...compiled, scales: [...compiled.scales ?? [], scale], legends: [legend] };
}

async function draw(figure) {
  const spec = still(figures.spec(figure, kWidth));
  spec.background = "var(--paper)";
  const caption = wrapped(figure.caption);
  if (spec.autosize === "none") spec.padding.top += kTitle + kLine * caption.length;
  spec.title = {
    text: figure.title, subtitle: caption, anchor: "start", frame: "group",
    color: "var(--ink)", subtitleColor: "var(--quiet)", fontSize: 17, fontWeight: 600,
    subtitleFontSize: 13, subtitleLineHeight: kLine, subtitlePadding: 6, offset: 22,
    dx: 10 - figures.left(figure, kWidth),
    limit: 2 * kWidth, // widths are estimates here, and too large
  };
  const namesItsLines = figures.isNamed(figure) || figure.kind === "percentiles";
  const numbered = (key, i) => ({ ...key, label: `${i + 1}: ${key.label}` });
  const own = namesItsLines ? [] : figures.keys(figure);
  const keys = figures.isNumbered(figure) ? figures.keys(figure).map(numbered) : own;
  const view = new vega.View(vega.parse(withKey(figures.compile(spec), keys)), { renderer: "none" });
  return painted(await view.toSVG());
}

// WOFF is a container of deflated tables; what draws the PNG reads the tables plain.
// https://www.w3.org/TR/WOFF/
function sfnt(woff) {
  const count = woff.readUInt16BE(12);
  const tables = Array.from({ length: count }, (_, i) => {
    const at = 44 + 20 * i;
    const [offset, packed, length] = [4, 8, 12].map((field) => woff.readUInt32BE(at + field));
    const bytes = woff.subarray(offset, offset + packed);
    return { entry: woff.subarray(at, at + 4), sum: woff.subarray(at + 16, at + 20),
             bytes: packed < length ? inflateSync(bytes) : bytes };
  });
  const head = Buffer.alloc(12 + 16 * count);
  woff.copy(head, 0, 4, 8);
  const power = Math.floor(Math.log2(count));
  [count, 16 * 2 ** power, power, 16 * (count - 2 ** power)].forEach((value, i) =>
    head.writeUInt16BE(value, 4 + 2 * i));
  const parts = [head];
  let offset = head.length;
  tables.forEach(({ entry, sum, bytes }, i) => {
    entry.copy(head, 12 + 16 * i);
    sum.copy(head, 16 + 16 * i);
    head.writeUInt32BE(offset, 20 + 16 * i);
    head.writeUInt32BE(bytes.length, 24 + 16 * i);
    parts.push(bytes, Buffer.alloc(-bytes.length & 3));
    offset += bytes.length + (-bytes.length & 3);
  });
  return Buffer.concat(parts);
}

function installFonts() {
  const fonts = mkdtempSync(join(tmpdir(), "raftperf-fonts-"));
  [...page.matchAll(/data:font\/woff;base64,([\w+/=]+)/g)].forEach(([, data], i) =>
    writeFileSync(join(fonts, `${i}.ttf`), sfnt(Buffer.from(data, "base64"))));
  writeFileSync(join(fonts, "fonts.conf"), `<?xml version="1.0"?>
<!DOCTYPE fontconfig SYSTEM "fonts.dtd">
<fontconfig><include ignore_missing="yes">/etc/fonts/fonts.conf</include>
<dir>${fonts}</dir><cachedir>${fonts}</cachedir>
<match target="scan">
<test name="family" compare="contains"><string>Source Sans 3</string></test>
<edit name="family" mode="assign"><string>Source Sans 3</string></edit>
</match></fontconfig>
`);
  return fonts;
}

const all = JSON.parse(script("figures"));

// Only an earlier chart and the PNG beside it are replaced.
function isTaken(base) {
  if (!existsSync(`${base}.svg`)) return existsSync(`${base}.png`);
  const svg = readFileSync(`${base}.svg`, "utf8");
  return !(/^<svg [^>]*class="marks"/.test(svg) && svg.includes("Source Sans 3"));
}

function freeBase(name) {
  const wanted = join(folder, name);
  let base = wanted;
  for (let i = 1; isTaken(base); ++i) base = `${wanted}.${i}`;
  if (base !== wanted) {
    console.error(`raftperf: ${wanted}.svg or .png is not a raftperf chart; writing ${base}.svg`);
  }
  return base;
}

mkdirSync(folder, { recursive: true });
const fonts = installFonts();
let png = format === "png";
try {
  for (const figure of all) {
    const base = freeBase(figure.file);
    const svg = `${base}.svg`;
    writeFileSync(svg, await draw(figure));
    if (!png) continue;
    const run = spawnSync("rsvg-convert",
                          ["-z", String(kScale), "-o", `${base}.png`, svg],
                          { env: { ...process.env, FONTCONFIG_FILE: join(fonts, "fonts.conf") } });
    if (run.status !== 0) {
      png = false;
      const why = run.error ? "is missing: apt-get install librsvg2-bin" : `failed: ${run.stderr}`;
      console.error(`raftperf: no PNG, rsvg-convert ${why}`);
    }
  }
} finally {
  rmSync(fonts, { recursive: true });
}
console.log(`${folder}: ${all.length} charts as SVG${png ? " and PNG" : ""}`);
