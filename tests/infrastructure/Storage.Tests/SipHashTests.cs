using System.Buffers.Binary;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class SipHashTests
{
    // From: openssl mac -macopt hexkey:000102030405060708090a0b0c0d0e0f SIPHASH
    [Theory]
    [InlineData(0, "A3817F04BA25A8E66DF67214C7550293")]
    [InlineData(1, "DA87C1D86B99AF44347659119B22FC45")]
    [InlineData(7, "A1F1EBBED8DBC153C0B84AA61FF08239")]
    [InlineData(8, "3B62A9BA6258F5610F83E264F31497B4")]
    [InlineData(15, "5493E99933B0A8117E08EC0F97CFC3D9")]
    [InlineData(63, "5150D1772F50834A503E069A973FBD7C")]
    public void The_hash_of_ascending_bytes_is_that_of_OpenSSL(int length, string expected)
    {
        byte[] ascending = [.. Enumerable.Range(0, 64).Select(value => (byte)value)];

        (ulong first, ulong second) = new SipHash(ascending).Of(ascending.AsSpan(0, length));

        Assert.Equal(expected, $"{BinaryPrimitives.ReverseEndianness(first):X16}{BinaryPrimitives.ReverseEndianness(second):X16}");
    }
}
