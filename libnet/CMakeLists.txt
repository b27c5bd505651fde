# Networking that the three libraries and the programs share.
add_subdirectory(boost_compiled)
add_subdirectory(net)
