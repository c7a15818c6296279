namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>The objects of one segment, as a listing found them.</summary>
/// <param name="SizeBytes">Of all its objects together.</param>
/// <param name="LogBytes">Of its log; 0 if that is missing.</param>
/// <param name="ModifiedMs">Of its newest object, in Unix milliseconds.</param>
/// <param name="IsComplete">No object is missing that every segment has.</param>
public readonly record struct StoredSegment(RemoteSegmentKey Key, long SizeBytes, long LogBytes, long ModifiedMs, bool IsComplete);
