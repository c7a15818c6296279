// Each translation has exactly the texts that the console uses, with the same places for values.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');

const folder = path.join(__dirname, '../../src/services/WebConsole/page');
const read = name => fs.readFileSync(path.join(folder, name), 'utf8');
const files = fs.readdirSync(folder);
const findings = fs.readFileSync(path.join(__dirname, '../../src/core/Diagnosis/Findings.cs'), 'utf8');
const used = new Set([
    ...files.flatMap(name => [...read(name).matchAll(/\bt\('([^']+)'/g)]),
    ...findings.matchAll(/IsCritical: \w+,\s+"([^"]+)"/g),
].map(match => match[1]));
const places = text => text.match(/\{\d\}/g)?.sort();

for (const name of files.filter(file => file.startsWith('texts-'))) {
    const texts = new Map([...read(name).matchAll(/'([^']+)':\s+'([^']+)'/g)].map(match => match.slice(1)));
    const missing = [...used].filter(text => !texts.has(text));
    const unused = [...texts.keys()].filter(text => !used.has(text));
    assert.deepEqual({ name, missing, unused }, { name, missing: [], unused: [] });
    texts.forEach((translation, text) => assert.deepEqual(places(translation), places(text), `${name}: ${text}`));
}
