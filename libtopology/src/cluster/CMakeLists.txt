# The assessment that the safety rules decide on: a part of topology::recovery.
target_sources(topology_recovery PRIVATE readings.cpp unseen_successor.cpp write_facts.cpp)
