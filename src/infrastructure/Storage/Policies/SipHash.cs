using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.Storage.Policies;

/// <summary>SipHash-2-4 with 128 bits of output, by Aumasson and Bernstein. Nobody can choose collisions without its key.</summary>
internal readonly struct SipHash(ReadOnlySpan<byte> key)
{
    public const int KeyBytes = 16;

    private readonly ulong _key0 = BinaryPrimitives.ReadUInt64LittleEndian(key);
    private readonly ulong _key1 = BinaryPrimitives.ReadUInt64LittleEndian(key[sizeof(ulong)..]);

    public (ulong First, ulong Second) Of(ReadOnlySpan<byte> bytes)
    {
        State state = new(
            _key0 ^ 0x736f6d6570736575, _key1 ^ 0x646f72616e646f6d ^ 0xee, _key0 ^ 0x6c7967656e657261, _key1 ^ 0x7465646279746573);
        ulong last = (ulong)bytes.Length << 56;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..]) state.Absorb(BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        for (int at = 0; at < bytes.Length; at++) last |= (ulong)bytes[at] << (8 * at);
        state.Absorb(last);
        return (state.Finish(0, 0xee), state.Finish(0xdd, 0));
    }

    private struct State(ulong v0, ulong v1, ulong v2, ulong v3)
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Absorb(ulong word)
        {
            v3 ^= word;
            Mix(rounds: 2);
            v0 ^= word;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public ulong Finish(ulong intoV1, ulong intoV2)
        {
            (v1, v2) = (v1 ^ intoV1, v2 ^ intoV2);
            Mix(rounds: 4);
            return v0 ^ v1 ^ v2 ^ v3;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private void Mix(int rounds)
        {
            for (; rounds > 0; rounds--)
            {
                (v0, v2) = (v0 + v1, v2 + v3);
                (v1, v3) = (BitOperations.RotateLeft(v1, 13) ^ v0, BitOperations.RotateLeft(v3, 16) ^ v2);
                (v0, v2) = (BitOperations.RotateLeft(v0, 32) + v3, v2 + v1);
                (v1, v3) = (BitOperations.RotateLeft(v1, 17) ^ v2, BitOperations.RotateLeft(v3, 21) ^ v0);
                v2 = BitOperations.RotateLeft(v2, 32);
            }
        }
    }
}
