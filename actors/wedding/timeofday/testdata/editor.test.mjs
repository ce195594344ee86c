// Checks the editor's parser against the cases of the Go parser. An empty time means that the text is not a time.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { runInNewContext } from 'node:vm';

const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');
const editor = {};
runInNewContext(read('../../../../edge/admin/static/editor/times.js'), editor);

for (const { text, time } of JSON.parse(read('times.json'))) {
  test(`"${text}"`, () => {
    const readings = editor.readClock(text).clocks.map((clock) => (clock === 24 * 60 ? '24:00' : editor.clockText(clock)));
    assert.equal(readings.join(' or '), time);
  });
}

for (const [typed, want] of [
  ['1:00pm 3:30 7 10:30 12:30 2', '13:00 15:30 19:00 22:30 00:30 02:00'],
  ['16:00 11:00 10:00', '16:00 11:00 10:00'],
  ['3pm 2:30', '15:00 02:30/14:30'],
  ['10pm 7:00', '22:00 07:00/19:00'],
]) {
  test(`the rows ${typed}`, () => {
    let above;
    const got = typed.split(' ').map((text) => {
      const { clocks, pm } = editor.readClock(text, above);
      above = { start: editor.startAt(clocks[0], above?.start ?? null), pm };
      return clocks.map(editor.clockText).join('/');
    });
    assert.equal(got.join(' '), want);
  });
}
