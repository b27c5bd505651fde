// Lets a program that defines BOOST_ASIO_NO_DEPRECATED link the libraries, which are built without it.
//
// That definition changes the return type of calls such as ssl::context::set_options(options, error), but not their
// symbols (boost/asio/detail/config.hpp), so a mixed program links and then crashes. This header restores the return
// type; the deprecated names stay hidden. It must precede Asio's headers. CMake includes it in each source of a target
// that has the definition.
#pragma once

#ifdef __cplusplus
#include <boost/asio/detail/config.hpp>

#undef BOOST_ASIO_SYNC_OP_VOID
#undef BOOST_ASIO_SYNC_OP_VOID_RETURN
#define BOOST_ASIO_SYNC_OP_VOID boost::system::error_code
#define BOOST_ASIO_SYNC_OP_VOID_RETURN(error) return error
#endif
