using System.Globalization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>
/// Finds the notes (<see cref="OwnNotes"/>) of mirrors and backups. A topic's note is named by its id, so one that outlives its topic, as
/// under a controller of Apache Kafka, applies to nothing.
/// </summary>
public static class MirrorNotes
{
    public const string Prefix = "mirror.";

    /// <summary>The Unix time of the last complete backup.</summary>
    public const string Backup = "backup";

    public static string NameOf(Uuid topicId) => $"{Prefix}{topicId}";

    /// <summary>Whether a note with this name is about a mirror or a backup.</summary>
    public static bool Includes(string name) => name == Backup || name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The record that sets the note of a topic, or removes it.</summary>
    public static ConfigRecord Record(Uuid topicId, MirrorNote? note) => OwnNotes.Record(NameOf(topicId), note?.ToString());

    /// <summary>The id of the topic that a note is about; null for other notes.</summary>
    public static Uuid? TopicIdOf(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) && Uuid.TryParse(name[Prefix.Length..], out Uuid id) ? id : null;

    public static MirrorNote? MirrorNoteOf(this MetadataImage image, Uuid topicId) =>
        OwnNotes.Of(image) is { IsEmpty: false } notes && notes.TryGetValue(NameOf(topicId), out string? text)
            ? MirrorNote.Parse(text) : null;

    /// <summary>What a topic is being copied from; null if it has no note, or a stopped one.</summary>
    public static MirrorSource? CopiedFrom(this MetadataImage image, Uuid topicId) =>
        image.MirrorNoteOf(topicId) is { IsStopped: false } note ? note.Source : null;

    /// <summary>Why only the copy may change a topic, and the way out; null for a topic that is not being copied.</summary>
    public static string? CopyRefusal(this MetadataImage image, string topic) =>
        image.Topic(topic) is { } found ? image.CopiedFrom(found.Id)?.Refusal(topic) : null;

    /// <summary>The topics that have a note, in no order.</summary>
    public static IEnumerable<(TopicImage Topic, MirrorNote Note)> MirroredTopics(this MetadataImage image)
    {
        foreach ((string name, string text) in OwnNotes.Of(image))
        {
            if (TopicIdOf(name) is { } id && image.Topic(id) is { } topic && MirrorNote.Parse(text) is { } note) yield return (topic, note);
        }
    }

    /// <summary>-1 if no backup is noted.</summary>
    public static long BackupCompleteAtMs(this MetadataImage image) =>
        long.TryParse(OwnNotes.Of(image).GetValueOrDefault(Backup), CultureInfo.InvariantCulture, out long timeMs) ? timeMs : -1;
}
