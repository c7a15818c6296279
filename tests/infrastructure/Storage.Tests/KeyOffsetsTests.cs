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
            for (long offset = 0; offset < 5 * capacity; offset++)
            {
                int key = random.Next(keyCount);
                bool hasRoom = expected.Count < capacity || expected.ContainsKey(key);
                Assert.Equal((seed, offset, hasRoom), (seed, offset, keys.TryPut(BitConverter.GetBytes(key), offset)));
                if (hasRoom) expected[key] = offset;
            }

            Assert.Equal(expected.Values.Max(), keys.LatestOffset);
            Assert.All(
                Enumerable.Range(0, keyCount).Reverse(),
                key => Assert.Equal(expected.GetValueOrDefault(key, -1), keys.Find(BitConverter.GetBytes(key))));
        }
    }
}
