// This module finds and fills the page's elements. A report's strings become text or an image, never markup.

/**
 * Returns the element with an ID, and checks its type.
 * @template {HTMLElement} T
 * @param {string} id
 * @param {new () => T} type
 */
export function element(id, type) {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new Error(`#${id} is not a ${type.name}`);
  return found;
}

/**
 * Sets the text of an element, or hides the element if there is no text.
 * @param {string} id
 * @param {string | undefined} text
 */
export function setText(id, text) {
  Object.assign(element(id, HTMLElement), { textContent: text?.trimEnd() ?? "", hidden: !text });
}

/**
 * Is like setText, but makes the first line bold.
 * @param {string} id
 * @param {string | undefined} text
 */
export function setProse(id, text) {
  const target = element(id, HTMLElement);
  target.hidden = !text;
  fillProse(target, text);
}

/**
 * Replaces the content of an element with a text whose first line is bold.
 * @param {Element} target
 * @param {string | undefined} text
 */
export function fillProse(target, text = "") {
  const [first = ""] = text.split("\n");
  target.replaceChildren(Object.assign(document.createElement("strong"), { textContent: first }), text.trimEnd().slice(first.length));
}

/**
 * Sets the picture of an image, or hides the image if there is no picture.
 * @param {string} id
 * @param {string | undefined} svg
 */
export function setImage(id, svg) {
  Object.assign(element(id, HTMLImageElement), { src: `data:image/svg+xml,${encodeURIComponent(svg ?? "")}`, hidden: !svg });
}
