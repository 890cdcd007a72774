// This module connects the form, the address and the result.
import { examples } from "./examples.js";
import { simulate } from "./simulator.js";

/**
 * Returns the element with an ID, and checks its type.
 * @template {HTMLElement} T
 * @param {string} id
 * @param {new () => T} type
 */
function element(id, type) {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new Error(`#${id} is not a ${type.name}`);
  return found;
}

const names = /** @type {const} */ (["manifest", "do", "seed", "until"]);
const inputs = {
  manifest: element("manifest", HTMLTextAreaElement),
  do: element("do", HTMLInputElement),
  seed: element("seed", HTMLInputElement),
  until: element("until", HTMLInputElement),
};
const menu = element("example", HTMLSelectElement);
const output = element("output", HTMLElement);
const status = element("status", HTMLElement);
const timeline = element("timeline", HTMLImageElement);
const lineButton = element("line", HTMLButtonElement);

/** The latest result of a single run. @type {Output | undefined} */
let result;
/** The timer that delays a run while the user types. */
let typing = 0;
/** The width for which the timeline was drawn. */
let width = 0;

/** @returns {Fields} */
function fields() {
  return { manifest: inputs.manifest.value, do: inputs.do.value, seed: inputs.seed.value, until: inputs.until.value };
}

function example() {
  return examples.find(({ id }) => id === menu.value);
}

/** Fills in the form from the address. The address names an example, and the fields that differ from it. */
function load() {
  const link = new URLSearchParams(location.hash.slice(1));
  const chosen = examples.find(({ id }) => id === link.get("example")) ?? (link.has("manifest") ? undefined : examples[0]);
  menu.value = chosen?.id ?? "";
  element("hint", HTMLElement).textContent = chosen?.hint ?? "";
  for (const name of names) inputs[name].value = link.get(name) ?? chosen?.[name] ?? "";
  update();
}

function save() {
  const chosen = example();
  const link = new URLSearchParams(chosen && { example: chosen.id });
  for (const name of names) {
    if (inputs[name].value !== (chosen && (chosen[name] ?? ""))) link.set(name, inputs[name].value);
  }
  history.replaceState(null, "", `#${link}`);
}

/**
 * Runs a request and shows a status line until it ends.
 * @param {boolean} odds
 */
async function run(odds) {
  output.ariaBusy = "true";
  status.textContent ||= odds ? "Running 1,000 seeds…" : "Simulating…";
  width = output.clientWidth;
  const report = await simulate({ ...fields(), width: width - 16, odds }); // leave room for a scroll bar
  if (report) {
    output.ariaBusy = "false";
    status.textContent = "";
  }
  return report;
}

async function update() {
  clearTimeout(typing);
  result = undefined;
  const report = await run(false);
  if (report) show((result = report));
}

async function sweep() {
  if (!result) await update();
  const single = result;
  const report = single?.timeline && (await run(true));
  if (!report || result !== single) return;
  const notes = new Set(`${single.notes}${report.notes ?? ""}`.split("\n").filter(Boolean));
  show({ ...single, odds: report.odds, error: report.error || single.error, notes: [...notes].join("\n") });
  element("odds", HTMLElement).scrollIntoView({ block: "nearest" });
}

/**
 * Displays a report. Its strings become text or an image, never markup.
 * @param {Output} report
 */
function show(report) {
  for (const name of /** @type {const} */ (["error", "explanation", "notes", "odds", "tables"])) {
    const pre = element(name, HTMLPreElement);
    pre.textContent = report[name]?.trimEnd() ?? "";
    pre.hidden = !report[name];
  }
  timeline.hidden = !report.timeline;
  if (report.timeline) timeline.src = `data:image/svg+xml,${encodeURIComponent(report.timeline)}`;
  showLine(Number(/^error: line (\d+)/.exec(report.error ?? "")?.[1]));
}

/**
 * Offers a button that selects a line of the manifest, or hides the button if there is no such line.
 * @param {number} number
 */
function showLine(number) {
  const lines = inputs.manifest.value.split("\n");
  const line = lines[number - 1];
  lineButton.hidden = line === undefined;
  lineButton.textContent = `Go to line ${number}: ${line?.trim()}`;
  lineButton.onclick = () => {
    const start = lines.slice(0, number - 1).reduce((sum, { length }) => sum + length + 1, 0);
    inputs.manifest.focus();
    inputs.manifest.setSelectionRange(start, start + (line?.length ?? 0));
    inputs.manifest.scrollTop = (inputs.manifest.scrollHeight * (number - 3)) / lines.length;
  };
}

for (const { id, title } of examples) menu.add(new Option(title, id));
menu.onchange = () => (location.hash = `example=${menu.value}`); // Back returns to the edited manifest
for (const input of Object.values(inputs)) {
  input.oninput = () => {
    result = undefined;
    output.ariaBusy = "true";
    clearTimeout(typing);
    typing = setTimeout(() => {
      save();
      update();
    }, 200);
  };
}
element("sweep", HTMLButtonElement).onclick = () => {
  save();
  sweep();
};
onhashchange = load;
onresize = () => {
  if (Math.abs(output.clientWidth - width) > 40) update();
};
load();
