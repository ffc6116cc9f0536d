"""Installs packages from conda-forge into a folder, with conda's library rattler. .ci/deps runs it.

The folder appears only when it is complete, so an interrupted installation is never taken for a finished one.

usage: conda_install.py FOLDER PACKAGE=VERSION ...
"""

import asyncio
import os
import shutil
import sys

import rattler


async def install(folder, packages):
    """Installs the packages, and all that they depend on. It replaces the folder."""
    partial = folder + ".partial"
    shutil.rmtree(partial, ignore_errors=True)
    system = rattler.VirtualPackage.detect()  # such as the version of the C library
    records = await rattler.solve(["conda-forge"], packages, virtual_packages=system)
    # Some files contain their own path, which must be the final one.
    await rattler.install(records, target_prefix=partial, alternative_target_prefix=folder, show_progress=False)
    shutil.rmtree(folder, ignore_errors=True)  # .ci/deps has found it unusable
    os.rename(partial, folder)


asyncio.run(install(sys.argv[1], sys.argv[2:]))

# Skip Python's shutdown. The thread of rattler that delivered the result may still be inside the interpreter, and then
# crashes the process: https://github.com/PyO3/pyo3-async-runtimes/issues/40
os._exit(0)
