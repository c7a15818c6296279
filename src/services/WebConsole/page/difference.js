// The lines in which two texts differ.
import { h } from './dom.js';

// Beyond this, the changed part is shown as removed and added as a whole.
const cellsMax = 4_000_000;

/** For each pair of positions, the length of the longest common subsequence of what follows. */
function commonLengths(before, after) {
    if (before.length * after.length > cellsMax) return () => 0;
    const width = after.length + 1;
    const lengths = new Uint16Array((before.length + 1) * width);
    const at = (old, now) => lengths[old * width + now];
    for (let old = before.length - 1; old >= 0; old--) {
        for (let now = after.length - 1; now >= 0; now--) {
            lengths[old * width + now] =
                before[old] === after[now] ? at(old + 1, now + 1) + 1 : Math.max(at(old + 1, now), at(old, now + 1));
        }
    }
    return at;
}

export function difference(beforeText, afterText) {
    // A line that only gains a comma has not changed.
    const [beforeLines, afterLines] = [beforeText, afterText].map(text => text.split('\n'));
    const [before, after] = [beforeLines, afterLines].map(lines => lines.map(line => line.replace(/,$/, '')));
    const common = commonLengths(before, after);
    const lines = [];
    for (let old = 0, now = 0; old < before.length || now < after.length;) {
        if (before[old] === after[now]) {
            lines.push(`  ${afterLines[now++]}\n`);
            old++;
        } else if (now === after.length || (old < before.length && common(old + 1, now) >= common(old, now + 1))) {
            lines.push(h('del', `- ${beforeLines[old++]}`));
        } else {
            lines.push(h('ins', `+ ${afterLines[now++]}`));
        }
    }
    return lines;
}
