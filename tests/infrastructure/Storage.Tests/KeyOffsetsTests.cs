using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Tests;

public class KeyOffsetsTests
{
    [Fact]
    public void The_table_acts_as_a_dictionary_that_takes_exactly_its_capacity()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            int capacity = random.Next(8, 200), keyCount = random.Next(1, 2 * capacity);
            var keys = new KeyOffsets(2L * capacity * KeyOffsets.SlotBytes, loadFactor: 0.5, keysMax: int.MaxValue);
            var expected = new Dictionary<int, long>();
            Assert.Equal(-1, keys.LatestOffset);
            for (long offset = 0; offset < 5 * capacity; offset++)
            {
                int key = random.Next(keyCount);
                bool hasRoom = expected.Count < capacity || expected.ContainsKey(key);
                Assert.Equal((seed, offset, hasRoom), (seed, offset, keys.TryPut(BitConverter.GetBytes(key), offset, isTombstone: false)));
                if (hasRoom) expected[key] = offset;
            }

            Assert.Equal(expected.Values.Max(), keys.LatestOffset);
            Assert.All(
                Enumerable.Range(0, keyCount).Reverse(),
                key => Assert.Equal(expected.GetValueOrDefault(key, -1), keys.Find(keys.Prepare(BitConverter.GetBytes(key)))));
        }
    }

    [Fact]
    public void The_fates_of_noted_records_are_known_within_their_budget()
    {
        const long First = 1L << 40, Beyond = First + 400;
        var keys = new KeyOffsets(bytesMax: 3_200, loadFactor: 0.9, keysMax: long.MaxValue);
        keys.TryPut("a"u8, First, isTombstone: true);
        keys.TryPut("a"u8, First + 1, isTombstone: false);
        keys.TryPut("b"u8, First + 3, isTombstone: true);
        keys.TryPut("c"u8, Beyond - 1, isTombstone: false);
        keys.TryPut("c"u8, Beyond, isTombstone: false);

        Assert.Equal(
            [RecordFate.Superseded, RecordFate.LatestValue, RecordFate.LatestTombstone, RecordFate.Superseded],
            ((long[])[First, First + 1, First + 3, Beyond - 1]).Select(keys.FateOf));
        Assert.All([0, First - 1, First + 2, Beyond], offset => Assert.Equal(RecordFate.Unknown, keys.FateOf(offset)));
    }

    [Fact]
    public void The_fates_of_a_log_that_begins_at_offset_0_are_known()
    {
        var keys = new KeyOffsets(bytesMax: 3_200, loadFactor: 0.9, keysMax: 10);
        keys.TryPut("a"u8, 0, isTombstone: false);
        keys.TryPut("b"u8, 1, isTombstone: true);

        Assert.Equal((RecordFate.LatestValue, RecordFate.LatestTombstone), (keys.FateOf(0), keys.FateOf(1)));
    }

    [Fact]
    public void An_offset_that_two_records_claim_has_no_fate()
    {
        var keys = new KeyOffsets(bytesMax: 3_200, loadFactor: 0.9, keysMax: 10);
        keys.TryPut("a"u8, 0, isTombstone: false);
        keys.TryPut("b"u8, 0, isTombstone: false);
        keys.TryPut("a"u8, 1, isTombstone: false);

        Assert.Equal(RecordFate.Unknown, keys.FateOf(0));
    }
}
