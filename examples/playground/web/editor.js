// This module edits the manifest in a plain text area. If ../editor/codemirror.js was built, the site has that module instead.

/** @type {CreateEditor} */
export function createEditor(textarea) {
  return {
    reload() {},
    mark() {},
    select(number) {
      const lines = textarea.value.split("\n");
      const start = lines.slice(0, number - 1).reduce((sum, { length }) => sum + length + 1, 0);
      textarea.focus();
      textarea.setSelectionRange(start, start + (lines[number - 1]?.length ?? 0));
      textarea.scrollTop = (textarea.scrollHeight * (number - 3)) / lines.length;
    },
  };
}
