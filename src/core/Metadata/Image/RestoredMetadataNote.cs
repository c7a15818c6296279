using System.Globalization;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>
/// Says that older metadata was restored, so that partitions wait for all their replicas also under the next controller. Nothing uses the
/// two numbers, but release 0.10.0 ignores a note without them.
/// </summary>
/// <param name="LastOffset">Registrations up to this offset are from the copy.</param>
/// <param name="Id">A random number other than 0.</param>
public sealed record RestoredMetadataNote(long LastOffset, long Id)
{
    public const string Name = "copied.log";

    public static RestoredMetadataNote? Of(MetadataImage image) =>
        OwnNotes.Of(image).GetValueOrDefault(Name)?.Split(' ') is [var one, var two]
        && long.TryParse(one, CultureInfo.InvariantCulture, out long last) && long.TryParse(two, CultureInfo.InvariantCulture, out long id)
            ? new(last, id) : null;

    public override string ToString() => FormattableString.Invariant($"{LastOffset} {Id}");
}
