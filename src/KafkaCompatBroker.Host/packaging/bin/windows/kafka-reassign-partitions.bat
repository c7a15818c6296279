@"%~dp0..\..\kafka-broker.exe" --require-server reassign-partitions %*
